import { JsonPatch } from 'cdk8s';
import { Check, checkJson, digest, isPlain, quote } from '..';

/** Fields with user-defined keys. Setting some keys must not remove the others. */
const MAPS = [
  'annotations', 'labels', 'matchLabels', 'nodeSelector', 'selector', 'data', 'stringData', 'binaryData', 'limits', 'requests', 'parameters', 'volumeAttributes',
];

/** Whether a field is a map, as opposed to a struct. */
export function isMapField(field: string): boolean {
  return MAPS.includes(field);
}

/** An operation of RFC 6902. */
export interface Operation {
  readonly op: string;
  readonly path: string;
  readonly from?: string;
  readonly value?: unknown;
}

const END = '-';

/**
 * Returns the operation of a patch, by the only internal method of cdk8s that the library calls. Released programs rely
 * on the rules of `applyOperation`, which need the operation and its path. `JsonPatch.apply` reveals neither: it gives
 * the same result for `add` and `replace`, and fails if the parent is missing.
 */
function operationOf(patch: any): Operation | undefined {
  return typeof patch?._toJson === 'function' ? patch._toJson() : undefined;
}

/** Formats an operation for error messages. */
export function formatOperation({ op, path }: Operation): string {
  return `the patch ${op} ${quote(path)}`;
}

/** Checks an operation when it is added. */
export function checkOperation(check: Check, given: unknown): Operation {
  const operation = operationOf(given);
  check.that(operation !== undefined, () => `a patch must be made by a factory such as JsonPatch.add(), got ${quote(given)}`);
  const { op, path, value } = operation!;
  const what = formatOperation(operation!);
  check.that(typeof path === 'string' && path.startsWith('/'), () => `${what} has no path that begins with '/': give it one such as '/spec/replicas'`);
  if (['add', 'replace', 'test'].includes(op)) {
    check.that(value !== undefined, () => `${what} has no value: give it one, or use JsonPatch.remove()`);
    checkJson(check, `${what}: its value`, value);
  }
  return operation!;
}

/**
 * Applies an operation to a manifest, and rejects it if its target doesn't exist. Unlike in RFC 6902, adding a map keeps the existing entries, and
 * adding to a missing list or map creates it. As in cdk8s, replacing a missing field adds it, and removing one does nothing.
 */
export function applyOperation(check: Check, manifest: any, operation: Operation): any {
  const { op, path, from, value } = operation;
  const what = formatOperation(operation);
  if (from !== undefined) {
    checkExists(check, what, manifest, from);
  }
  if (op === 'test') {
    const found = valueAt(manifest, path);
    check.that(found !== undefined && digest(found) === digest(value), () => `${what} fails: expected ${quote(value)}, got ${quote(found)}`);
    return manifest;
  }
  if (op === 'replace' || op === 'remove') {
    if (missingField(manifest, operation) === undefined) {
      checkExists(check, what, manifest, path);
    }
    return applied(manifest, operation);
  }
  createParent(manifest, path);
  const parent = valueAt(manifest, parentOf(path));
  check.that(typeof parent === 'object' && parent !== null, () => missing(what, manifest, parentOf(path)));
  const known = valueAt(manifest, path);
  return op === 'add' && isMapField(nameAt(path)) && isPlain(known) && isPlain(value)
    ? applied(manifest, { op: 'replace', path, value: { ...known, ...value } })
    : applied(manifest, operation);
}

/** Returns a warning if an operation replaces or removes a missing field of an existing object. */
export function missingField(manifest: any, operation: Operation): string | undefined {
  const { op, path } = operation;
  const isMissing = (op === 'replace' || op === 'remove') && isPlain(valueAt(manifest, parentOf(path))) && valueAt(manifest, path) === undefined;
  return isMissing ? missing(formatOperation(operation), manifest, path, op === 'remove' ? 'leave the patch out' : undefined) : undefined;
}

function applied(manifest: any, { op, path, from, value }: Operation): any {
  const patches: { [op: string]: () => JsonPatch } = {
    add: () => JsonPatch.add(path, value),
    replace: () => JsonPatch.replace(path, value),
    remove: () => JsonPatch.remove(path),
    copy: () => JsonPatch.copy(from!, path),
    move: () => JsonPatch.move(from!, path),
  };
  return JsonPatch.apply(manifest, patches[op]());
}

/** Creates the list or map that contains the path, if it is missing. */
function createParent(manifest: any, path: string): void {
  const [at, field] = [parentOf(path), nameAt(parentOf(path))];
  const above = at === '' ? undefined : valueAt(manifest, parentOf(at));
  if (isPlain(above) && (above as any)[field] === undefined && (nameAt(path) === END || isMapField(field))) {
    (above as any)[field] = nameAt(path) === END ? [] : {};
  }
}

function checkExists(check: Check, what: string, manifest: any, path: string): void {
  check.that(valueAt(manifest, path) !== undefined, () => missing(what, manifest, path));
}

/** Returns the message for a missing path, with the content of its nearest existing parent. */
function missing(what: string, manifest: any, path: string, hint = 'use JsonPatch.add()'): string {
  let at = parentOf(path);
  while (at !== '' && valueAt(manifest, at) === undefined) {
    at = parentOf(at);
  }
  const parent = valueAt(manifest, at);
  const shown = typeof parent === 'object' && parent !== null ? Object.keys(parent).join(', ') || 'nothing' : quote(parent);
  return `${what} refers to '${path}', which doesn't exist: ${at === '' ? 'the object' : `'${at}'`} has ${shown}, so correct the path, or ${hint}`;
}

function valueAt(manifest: any, path: string): any {
  return path.split('/').slice(1).map(unescaped).reduce((value, key) => Object.keys(Object(value)).includes(key) ? value[key] : undefined, manifest);
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/'));
}

/** Returns the last segment of a path, unescaped. */
function nameAt(path: string): string {
  return unescaped(path.slice(path.lastIndexOf('/') + 1));
}

function unescaped(part: string): string {
  return part.replace(/~1/g, '/').replace(/~0/g, '~');
}
