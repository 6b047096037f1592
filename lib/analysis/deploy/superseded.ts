import { isDeepStrictEqual } from 'util';
import { KubeObject, containersOf, podTemplateOf } from '../objects';
import { ObjectSet, idOf, lastApplied } from '../updates';

/**
 * Returns the applied workloads that have other images by now, or their previous pod template again. Their manifests
 * can't show that: an admission policy may rewrite them, and a field that they have dropped looks like an addition of
 * the cluster. Also returns the ConfigMaps that have a value of their previous manifest again.
 */
export function superseded(applied: KubeObject[], before: ObjectSet, now: ObjectSet): KubeObject[] {
  const settings = new ObjectSet(applied).ofType('ConfigMap').filter((object) =>
    Object.entries(lastApplied(before.get(idOf(object)) ?? object).data ?? {})
      .some(([key, old]) => old !== object.data?.[key] && old === now.get(idOf(object))?.data?.[key]));
  const workloads = new ObjectSet(applied).workloads.filter((object) => {
    const [old, wanted, actual] = [before.get(idOf(object)), object, now.get(idOf(object))]
      .map((version) => version && podTemplateOf(version));
    const hasOtherImage = containersOf(actual?.spec).some(({ name, image }) =>
      containersOf(wanted.spec).some((container) => container.name === name && container.image !== image));
    const isUndone = actual && isDeepStrictEqual(actual, old) && !isDeepStrictEqual(wanted, old);
    return hasOtherImage || isUndone;
  });
  return [...workloads, ...settings];
}
