import { ApiObject, App, Chart } from 'cdk8s';
import type { Construct, IConstruct } from 'constructs';
import { Check, Slot, quote } from '..';
import { ConditionalScope } from './conditional-scope';
import { EmittedKind, Fields, emit } from './emit';
import { isClusterWide } from './manifest-check';

const SHARED = new Slot<Map<string, Copy[]>>('shared-objects');

/** An object that several constructs of an app use. */
export interface SharedObject<P> {
  /** The construct id. Defaults to the kind. */
  readonly id?: string;
  /** Its name in error messages: `storage class`. */
  readonly what: string;
  readonly kind: EmittedKind<P>;
  readonly name: string;
  readonly props: Fields<P>;
  readonly fields: string[];
  readonly annotations?: { [key: string]: string };
  /** Called for each copy of the object. */
  readonly onCreated?: (object: ApiObject) => void;
}

/** The copy of a shared object that one construct has. */
interface Copy {
  readonly scope: Construct;
  readonly content: string;
  readonly object: ApiObject;
}

/**
 * Creates an object that is rendered once for the app, or once for each namespace. Every construct that uses it has a copy, and only the first copy
 * in the tree is rendered: the object remains until the last of these constructs is removed.
 */
export function emitShared<P>(scope: Construct, shared: SharedObject<P>): void {
  const { what, kind, id = kind.GVK.kind, name, props, fields, annotations, onCreated } = shared;
  const content = JSON.stringify([props, annotations]);
  const copies = copiesOf(scope, shared);
  // a later copy is hidden by a scope whose condition is this function
  const rendered = (): Copy | undefined =>
    copies.find((copy) => isInTree(copy.object.node.scope === copy.scope ? copy.object : copy.object.node.scope!));
  const first = rendered();
  new Check(scope).that(first === undefined || first.content === content,
    `${what} ${quote(name)} is defined differently elsewhere in the app: give one of them another name`);
  if (copies.some((copy) => copy.scope === scope)) {
    return;
  }
  const uniqueId = `${kind.GVK.kind}-${name}`;
  const parent = first === undefined ? scope : new ConditionalScope(scope, `Shared-${uniqueId}`, () => rendered()?.scope === scope);
  const metadata = { name, labels: { 'app.kubernetes.io/managed-by': 'cdk8s' }, annotations };
  const object = emit(parent, parent.node.tryFindChild(id) === undefined ? id : uniqueId, kind, { metadata, props, fields });
  copies.push({ scope, content, object });
  onCreated?.(object);
}

function copiesOf<P>(scope: Construct, { kind: { GVK }, name }: SharedObject<P>): Copy[] {
  const all = SHARED.ensure(App.of(scope), () => new Map());
  const key = `${GVK.kind}/${isClusterWide(GVK) ? '' : Chart.of(scope).namespace ?? ''}/${name}`;
  return all.getOrInsertComputed(key, () => []);
}

/** Whether neither a construct nor any of its scopes was removed from the tree. */
export function isInTree(construct: IConstruct): boolean {
  return construct.node.scopes.every((node) => node.node.scope === undefined || node.node.scope.node.tryFindChild(node.node.id) === node);
}
