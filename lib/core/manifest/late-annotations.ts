import type { ApiObject } from 'cdk8s';
import type { IConstruct } from 'constructs';
import { Slot } from '..';

const LATE_ANNOTATIONS = new Slot<Annotator[]>('late-annotations');
const ADDITIONAL = new Slot<Annotator[]>('additional-annotations');

type Annotations = { [key: string]: string } | undefined;

/** Returns additional annotations for an object of the library, given its patched manifest. */
type Annotator = (object: ApiObject, manifest: any) => Annotations;

/** Annotates objects of the whole app whenever they are rendered, also those that are created after this call. */
export function annotateLate(scope: IConstruct, annotator: Annotator): void {
  LATE_ANNOTATIONS.ensure(scope.node.root, () => []).push(annotator);
}

/** Like `annotateLate`, for annotations that an object gets beside those of any other annotator. */
export function alsoAnnotateLate(scope: IConstruct, annotator: Annotator): void {
  ADDITIONAL.ensure(scope.node.root, () => []).push(annotator);
}

/** Returns the annotations of the first annotator that has some for an object, and the additional ones. */
export function lateAnnotationsOf(object: ApiObject, manifest: any): Annotations {
  const annotators = LATE_ANNOTATIONS.get(object.chart.node.root) ?? [];
  const first = annotators.reduce<Annotations>((found, annotator) => found ?? annotator(object, manifest), undefined);
  return (ADDITIONAL.get(object.chart.node.root) ?? []).map((annotator) => annotator(object, manifest))
    .reduce((all, more) => more ? { ...all, ...more } : all, first);
}
