import type { ApiObject } from 'cdk8s';
import type { IConstruct } from 'constructs';

const LATE_ANNOTATIONS = Symbol.for('cdk8s-patterns.late-annotations');

type Annotations = { [key: string]: string } | undefined;

/** Returns additional annotations for an object of the library, given its patched manifest. */
type Annotator = (object: ApiObject, manifest: any) => Annotations;

/** Annotates objects of the whole app whenever they are rendered, also those that are created after this call. */
export function annotateLate(scope: IConstruct, annotator: Annotator): void {
  ((scope.node.root as any)[LATE_ANNOTATIONS] ??= []).push(annotator);
}

/** Returns the annotations of the first annotator that has some for an object. */
export function lateAnnotationsOf(object: ApiObject, manifest: any): Annotations {
  const annotators: Annotator[] = (object.chart.node.root as any)[LATE_ANNOTATIONS] ?? [];
  return annotators.reduce<Annotations>((found, annotator) => found ?? annotator(object, manifest), undefined);
}
