import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { containersOf } from '../analysis/objects';
import { warnNow } from '../core';
import { changeLate } from '../core/manifest';
import { RuntimeOptions, addRuntimeDefaults, unmetNeedOf } from '../pod';
import { AppObjects, addInputsDigest, templateOf } from '../workload';

/** What is added to the patched pods of an app. */
interface PodChanges extends RuntimeOptions {
  /** Whether the template has to remain that of earlier releases, so that it gets no digest. */
  readonly keepsTemplate?: boolean;
  readonly lacksRuntimeDefaults?: boolean;
}

/** Adds the runtime defaults and the digest of their inputs to the pods of a workload, after its patches. */
export function completePods(scope: Construct, workload: ApiObject, changes: PodChanges): void {
  const objects = AppObjects.of(scope);
  changeLate(workload, (manifest) => {
    const template = templateOf(manifest);
    if (template === undefined) {
      return;
    }
    if (!changes.lacksRuntimeDefaults) {
      addRuntimeDefaults(template, changes);
    } else {
      containersOf(template.spec).filter(({ name }) => changes.containers.includes(name))
        .flatMap((container) => unmetNeedOf(template.spec, container, changes.passwdFile) ?? [])
        .forEach((need) => warnNow(scope, 'job-keeps-old-defaults', `${need}: set runtimeDefaults: true. A Job that has run then runs once more`));
    }
    if (!changes.keepsTemplate) {
      addInputsDigest(objects, manifest, template);
    }
  });
}
