import { isDeepStrictEqual } from 'util';
import { KubeObject, ObjectSet, containersOf, differences, idOf, podTemplateOf } from '../../../analysis/objects';
import { lastApplied } from '../../../analysis/updates';

const NO_SETTING = /^(apiVersion|metadata|status|spec\.replicas)\b/;

/**
 * Returns the applied workloads that have other images by now, or their previous pod template again. Their manifests
 * can't show that: an admission policy may rewrite them, and a field that they have dropped looks like an addition of
 * the cluster. Also returns all other objects that have a value of their previous manifest again, or a third
 * value in a key that the manifest has changed.
 */
export function superseded(applied: KubeObject[], before: ObjectSet, now: ObjectSet): KubeObject[] {
  const settings = applied.filter((object) => {
    const [old, actual] = [before, now].map((objects) => objects.get(idOf(object)));
    return !podTemplateOf(object) && old && actual
      && (hasOldValue(old, object, actual) || hasOtherData(old, object, actual));
  });
  const workloads = new ObjectSet(applied).workloads.filter((object) => {
    const [old, wanted, actual] = [before.get(idOf(object)), object, now.get(idOf(object))]
      .map((version) => version && podTemplateOf(version));
    const hasOtherImage = containersOf(actual?.spec).some(({ name, image }) =>
      containersOf(wanted!.spec).some((container) => container.name === name && container.image !== image));
    const isUndone = actual && isDeepStrictEqual(actual, old) && !isDeepStrictEqual(wanted, old);
    return hasOtherImage || isUndone;
  });
  return [...workloads, ...settings];
}

/** A field that both manifests have in common doesn't count: a controller may write it again after each apply. */
function hasOldValue(old: KubeObject, applied: KubeObject, actual: KubeObject): boolean {
  const [intended, remaining] = [differences(lastApplied(old), lastApplied(applied)), differences(old, actual)];
  return differences(old, applied).filter((field) => !NO_SETTING.test(field))
    .some((field) => touches(intended, field) && !touches(remaining, field));
}

/** A new or empty key may be a placeholder that a program fills. */
function hasOtherData(old: KubeObject, applied: KubeObject, actual: KubeObject): boolean {
  const [previous, wanted] = [old, applied].map(lastApplied)
    .map(({ data, stringData }) => ({ ...data, ...stringData }));
  return Object.keys(wanted)
    .filter((key) => previous[key] && wanted[key] && !isDeepStrictEqual(previous[key], wanted[key]))
    .some((key) => !isDeepStrictEqual(applied.data?.[key], actual.data?.[key]));
}

/** Whether a field is one of the paths, or is inside or around one. */
function touches(paths: string[], field: string): boolean {
  const isWithin = (inner: string, outer: string): boolean =>
    inner === outer || inner.startsWith(`${outer}.`) || inner.startsWith(`${outer}[`);
  return paths.some((path) => isWithin(path, field) || isWithin(field, path));
}
