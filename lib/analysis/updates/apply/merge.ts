import { isDeepStrictEqual } from 'util';
import { KubeObject, MERGE_KEYS, isMap, isStandard, podTemplateOf, typeOf } from '../../objects';

type KeyOf = (item: any) => unknown;

/** Returns the identity of the items of a list that is merged. The same port can be listed for each protocol. */
function keyOfItems(list: string): KeyOf | undefined {
  const keys = MERGE_KEYS.get(list);
  return keys && ((item) => JSON.stringify([...keys.map((key) => item[key]), item.protocol || 'TCP']));
}

/** Returns the three-way merge of an apply: fields that leave the manifest are removed, and fields that it never had remain. */
export function merged(live: KubeObject, applied: KubeObject, manifest: KubeObject): KubeObject {
  const hasKeys = typeOf(live) === 'Service' || (isStandard(live) && podTemplateOf(live) !== undefined);
  return mergeValue(live, applied, manifest, '', hasKeys);
}

function mergeValue(live: any, applied: any, wanted: any, field: string, hasKeys: boolean): any {
  if (wanted === undefined || wanted === null) {
    // most nulls are empty blocks of templates, but this null is how a manifest removes a default
    return (applied ?? null) !== null || (wanted === null && field === 'rollingUpdate') ? undefined : live;
  }
  if (isMap(live) && isMap(wanted)) {
    const own = (map: any, key: string) => isMap(map) && Object.prototype.hasOwnProperty.call(map, key) ? map[key] : undefined;
    // a volume has only one source
    return Object.fromEntries(Object.keys(field === 'volumes' ? wanted : { ...live, ...wanted })
      .map((key) => [key, mergeValue(own(live, key), own(applied, key), own(wanted, key), key, hasKeys)]));
  }
  const keyOf = hasKeys ? keyOfItems(field) : undefined;
  if (keyOf && [live, wanted].every((list) => Array.isArray(list) && list.every(isMap) && new Set(list.map(keyOf)).size === list.length)) {
    return mergeList(live, Array.isArray(applied) ? applied.filter(isMap) : [], wanted, field, keyOf);
  }
  // the API server adds the same defaults to an unchanged list again
  return isDeepStrictEqual(applied, wanted) && contains(live, wanted) ? live : wanted;
}

function mergeList(live: any[], applied: any[], wanted: any[], field: string, keyOf: KeyOf): any[] {
  const [liveItems, appliedItems, wantedItems] = [live, applied, wanted].map((list) => new Map(list.map((item) => [keyOf(item), item])));
  const result = [...wantedItems].map(([key, item]) => mergeValue(liveItems.get(key), appliedItems.get(key), item, field, true));
  for (const [position, item] of live.entries()) {
    if (!wantedItems.has(keyOf(item)) && !appliedItems.has(keyOf(item))) {
      result.splice(position, 0, item);
    }
  }
  return result;
}

function contains(whole: any, part: any): boolean {
  if (Array.isArray(part)) {
    return Array.isArray(whole) && whole.length === part.length && part.every((item, i) => contains(whole[i], item));
  }
  return isMap(part) ? isMap(whole) && Object.keys(part).every((key) => contains(whole[key], part[key])) : whole === part;
}
