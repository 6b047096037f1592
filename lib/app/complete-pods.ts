import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { containersOf } from '../analysis/objects';
import { Defaults, addExemptions, mirrored, tidy, warnNow } from '../core';
import { changeLate } from '../core/manifest';
import { RuntimeOptions, addRuntimeDefaults, digestExemptions, prepareNewClaims, rejectedScratchOf } from '../pod';
import { AppObjects, addInputsDigest, pythonOf, templateOf } from '../workload';
import { addProbeHeaders } from './probe-headers';

/** What is added to the patched pods of an app. */
interface PodChanges extends RuntimeOptions {
  /** Whether it is the template of a `OneOffJob`, which gets no digest. */
  readonly keepsTemplate?: boolean;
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
    addRuntimeDefaults(template, changes);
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
