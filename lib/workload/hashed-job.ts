import type { ApiObject, ApiObjectMetadata } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { digest } from '../core';
import { Fields, Kube, emit } from '../core/manifest';
import { patchedExemptions } from './exemptions';

/**
 * Creates a Job whose name ends with a digest of its patched spec: the template of a Job is immutable, so another template needs another Job. The
 * `name` of the object has no digest. A name that a patch sets is kept.
 */
export function emitNamedByTemplate(scope: Construct, id: string, metadata: ApiObjectMetadata & { readonly name: string },
  props: () => Fields<k8s.KubeJobProps>, afterNaming = (job: any): any => job): ApiObject {
  const named = (job: any): any =>
    job.metadata.name === metadata.name ? { ...job, metadata: { ...job.metadata, name: `${metadata.name}-${digest(job.spec)}` } } : job;
  return emit(scope, id, Kube.Job, { metadata, props, exemptions: patchedExemptions, afterPatches: (job) => afterNaming(named(job)) });
}
