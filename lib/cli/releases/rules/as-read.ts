import { KubeObject, MERGE_KEYS, differences, isMap, podSpecOf, podTemplateOf } from '../../../analysis/objects';
import { lastApplied, stored } from '../../../analysis/updates';

/**
 * Returns the manifest that puts an object back after the apply of `next`: its last one, with the values that it had in
 * the cluster. The whole object would make the apply own the defaults and the fields of controllers.
 */
export function asRead(live: KubeObject, next?: KubeObject): KubeObject {
  const last = lastApplied(live);
  const manifest = JSON.parse(JSON.stringify(valueOf([stored(live), stored(last), last, next], !!podTemplateOf(live))));
  if (next && podTemplateOf(next)?.spec.serviceAccountName) {
    // the API server would restore a removed name from its deprecated alias
    podSpecOf(manifest).serviceAccountName ??= 'default';
  }
  const { name, namespace } = live.metadata;
  return { ...manifest, metadata: { ...manifest.metadata, name, namespace, resourceVersion: undefined } };
}

function valueOf(versions: any[], mergesLists: boolean, field = ''): unknown {
  const [actual, expected, last, next] = versions;
  if ((last ?? next) === undefined || differences(actual, expected).length === 0) {
    return last;
  }
  if (isMap(actual)) {
    return Object.fromEntries(Object.keys({ ...last, ...actual })
      .map((key) => [key, valueOf(versions.map((version) => version?.[key]), mergesLists, key)]));
  }
  // two ports can have the same number
  const key = mergesLists && field !== 'ports' && MERGE_KEYS.get(field)?.[0];
  return !key || !Array.isArray(actual) ? actual : actual.flatMap((item) =>
    valueOf(versions.map((list) => list?.find((other: any) => other?.[key] === item[key])), mergesLists) ?? []);
}
