import type { ApiObjectMetadata } from 'cdk8s';
import type { Construct, IConstruct } from 'constructs';
import { Slot, nearest, quote, warn } from '..';

/** The annotations that a user gave a construct. */
interface ObjectAnnotations {
  readonly annotations?: { [key: string]: string };
  readonly workloadAnnotations?: { [key: string]: string };
}

const WORKLOADS = ['Deployment', 'StatefulSet', 'Job', 'CronJob'];
const ANNOTATIONS = new Slot<ObjectAnnotations>('object-annotations');

/** Sets the annotations of the objects that a construct creates from now on. */
export function annotateObjects(construct: IConstruct, { annotations, workloadAnnotations }: ObjectAnnotations): void {
  if ((annotations ?? workloadAnnotations) !== undefined) {
    ANNOTATIONS.set(construct, { annotations, workloadAnnotations });
  }
}

/** Adds the annotations of its construct to the metadata of an object. The object's own annotations take precedence. */
export function withAnnotations(scope: Construct, kind: string, metadata: ApiObjectMetadata): ApiObjectMetadata {
  const owner = nearest(scope, (one) => ANNOTATIONS.has(one));
  if (owner === undefined) {
    return metadata;
  }
  const { annotations, workloadAnnotations } = ANNOTATIONS.get(owner)!;
  const given = { ...annotations, ...WORKLOADS.includes(kind) ? workloadAnnotations : {} };
  for (const [key, value] of Object.entries(metadata.annotations ?? {})) {
    if ((given[key] ?? value) !== value) {
      warn(owner, 'annotation-ignored',
        `the ${kind} keeps its own annotation ${key}, ${quote(value)}, instead of ${quote(given[key])}: use a patch to replace it`);
    }
  }
  return { ...metadata, annotations: { ...given, ...metadata.annotations } };
}
