import { KubeObject, displayName } from '../objects';
import { LAST_APPLIED, ObjectSet, Update, differences, idOf, listed, updateOf } from '../updates';
import { releasedReplicas } from './order';
import { touches } from './superseded';

/** The fields whose defaults are known, so that a simulated apply predicts them even if no manifest has them. */
const PREDICTABLE = /^(data|binaryData|metadata|spec\.template|spec\.jobTemplate)\b/;

/**
 * Returns what an apply of the previous manifests wouldn't restore. It removes a manual setting that the new manifest
 * has adopted, and it keeps some fields that only the new manifest has, such as `serviceAccountName`.
 */
export function unrestored({ changes, removed }: Update, targets: ObjectSet, before: ObjectSet): string[] {
  // only the manifest shows whether an autoscaler sets the replicas
  const scaled = removed.flatMap((object) => targets.get(idOf(object)) ?? [])
    .filter((object) => isScaled(object, before.get(idOf(object))))
    .map((object) => `${displayName(object)} wouldn't be as before in spec.replicas`);
  const changed = changes.flatMap(({ applied: previous, manifest, fields }) => {
    const live = before.get(idOf(manifest));
    if (live === undefined || fields.length === 0) {
      return [];
    }
    const updated = afterApply(live, manifest);
    const [unchanged, returned] = [live, updated].map((object) => afterApply(object, previous));
    const keepsReplicas = releasedReplicas([previous], new ObjectSet([updated])).length > 0;
    const written = fields.filter((field) => !(field === 'spec.replicas' && keepsReplicas));
    const wasScaled = fields.includes('spec.replicas') && isScaled(previous, live);
    const lost = [
      ...differences(unchanged, returned).filter((field) => PREDICTABLE.test(field) || touches(written, field)),
      ...wasScaled ? ['spec.replicas'] : [],
    ];
    return lost.length > 0 ? `${displayName(manifest)} wouldn't be as before in ${listed(lost)}` : [];
  });
  return [...scaled, ...changed];
}

function isScaled(manifest: KubeObject, live?: KubeObject): boolean {
  const [declared, actual] = [manifest, live].map((object) => object?.spec?.replicas);
  return actual > declared || actual < declared;
}

function afterApply(live: KubeObject, manifest: KubeObject): KubeObject {
  const after = updateOf([live], [manifest]).changes[0]?.after ?? live;
  const annotations = { ...after.metadata.annotations, [LAST_APPLIED]: JSON.stringify(manifest) };
  return { ...after, metadata: { ...after.metadata, uid: live.metadata.uid, annotations } };
}
