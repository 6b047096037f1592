import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { containersOf } from '../analysis/objects';
import { Defaults, addExemptions, mirrored, tidy, warnNow } from '../core';
import { changeLate } from '../core/manifest';
import { RuntimeOptions, addRuntimeDefaults, digestExemptions, prepareNewClaims, rejectedScratchOf, unmetNeedOf } from '../pod';
import { AppObjects, addInputsDigest, pythonOf, templateOf } from '../workload';
import { addProbeHeaders } from './probe-headers';

/** What is added to the patched pods of an app. */
interface PodChanges extends RuntimeOptions {
  /** Whether the template has to remain that of earlier releases, so that it gets no digest. */
  readonly keepsTemplate?: boolean;
  readonly lacksRuntimeDefaults?: boolean;
  /** The container whose HTTP probes get the headers that its variables require. */
  readonly probed?: string;
  /** The prop `security.fsGroup`. */
  readonly fsGroup?: number;
}

/** Adds the runtime defaults and the digest of their inputs to the pods of a workload, after its patches. */
export function completePods(scope: Construct, workload: ApiObject, changes: PodChanges): void {
  const objects = AppObjects.of(scope);
  const python = (): string => mirrored(pythonOf(scope).image, Defaults.of(scope).each('registryMirrors')).image;
  changeLate(workload, (manifest) => {
    const template = templateOf(manifest);
    if (template === undefined) {
      return;
    }
    const containers = containersOf(template.spec).filter(({ name }) => changes.containers.includes(name));
    if (!changes.lacksRuntimeDefaults) {
      addRuntimeDefaults(template, changes);
    } else {
      containers.flatMap((container) => unmetNeedOf(template.spec, container, changes.passwdFile) ?? [])
        .forEach((need) => warnNow(scope, 'job-keeps-old-defaults', `${need}: set runtimeDefaults: true. A Job that has run then runs once more`));
    }
    containers.flatMap((container) => rejectedScratchOf(template.spec, container) ?? [])
      .forEach((problem) => warnNow(scope, 'scratch-without-sticky-bit', problem));
    containers.filter(({ name }) => name === changes.probed).forEach(addProbeHeaders);
    // a Job would run again
    if (manifest.kind !== 'Job' && changes.fsGroup === undefined && prepareNewClaims(template.spec, python)) {
      const annotations = addExemptions(manifest.metadata.annotations, digestExemptions(python()));
      manifest.metadata = tidy({ ...manifest.metadata, annotations }, true);
    }
    if (!changes.keepsTemplate) {
      addInputsDigest(objects, manifest, template);
    }
  });
}
