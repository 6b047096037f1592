import { isPlain } from '..';
import { MERGE_KEYS } from '../../analysis/objects';

/** The key of patch directives, which aren't fields of the object. */
export const DIRECTIVE = '$patch';
export const DIRECTIVES = ['delete', 'replace'];

/** Returns the merge key of a list in a fragment. A list without one replaces the existing list. */
export function keyOf(list: string, elements: unknown[]): string | undefined {
  return MERGE_KEYS.get(list)
    ?.find((key) => elements.every((element) => isPlain(element) && (key in element || isReplaceDirective(element))));
}

/** Merges a fragment into the value of `field`, as `kubectl patch` does. Neither argument is modified. */
export function merged(value: unknown, fragment: unknown, field = ''): unknown {
  if (Array.isArray(fragment)) {
    return mergedList(Array.isArray(value) ? value : [], fragment, field);
  }
  if (!isPlain(fragment)) {
    return fragment;
  }
  const { [DIRECTIVE]: directive, ...fields } = fragment as any;
  const result: any = directive === 'replace' || !isPlain(value) ? {} : { ...value };
  for (const [key, item] of Object.entries<any>(fields)) {
    if (item === null || (isPlain(item) && (item as any)[DIRECTIVE] === 'delete')) {
      delete result[key];
    } else {
      result[key] = merged(result[key], item, key);
    }
  }
  return result;
}

function mergedList(list: any[], elements: any[], field: string): unknown[] {
  const key = keyOf(field, elements);
  if (key === undefined) {
    return elements.map((element) => merged(undefined, element));
  }
  const result = elements.some(isReplaceDirective) ? [] : [...list];
  for (const element of elements.filter((one) => !isReplaceDirective(one))) {
    const at = result.findIndex((other) => other?.[key] === element[key]);
    if (element[DIRECTIVE] === 'delete') {
      result.splice(at, at < 0 ? 0 : 1);
    } else if (at < 0) {
      result.push(merged(undefined, element));
    } else {
      result[at] = merged(result[at], element);
    }
  }
  return result;
}

/** Whether an element is `{ $patch: 'replace' }`: the other elements then replace the existing list. */
function isReplaceDirective(element: any): boolean {
  return element[DIRECTIVE] === 'replace' && Object.keys(element).length === 1;
}
