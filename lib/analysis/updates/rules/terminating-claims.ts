import { KubeObject, hasController, idOf, mapsIn, namespaceOf, podSpecOf, typeOf } from '../../objects';
import { claimNames } from '../claims';
import { Finding, finding, listed } from '../finding';
import type { Update } from '../update';

const RETAIN = '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}';
/** A name that needs no quotes in a command. */
const VOLUME_NAME = /^[a-z0-9][a-z0-9.-]*$/;

/**
 * Workloads whose pods the update stops, although only these pods keep a deleted claim and its volume.
 * `live` are the objects as the cluster has returned them, and `findings` those of the other rules.
 */
export function* terminatingClaims(live: KubeObject[], findings: Finding[], update: Update): Iterable<Finding> {
  const deleted = live.filter((object) => typeOf(object) === 'PersistentVolumeClaim'
    && object.metadata.deletionTimestamp && VOLUME_NAME.test(object.spec?.volumeName ?? ''));
  for (const workload of deleted.length > 0 ? update.before.workloads : []) {
    const released = releasedClaims(workload, findings, update);
    const lost = deleted.filter((claim) =>
      namespaceOf(claim) === namespaceOf(workload) && released.includes(claim.metadata.name));
    if (lost.length > 0) {
      const names = listed(lost.map(({ metadata }) => metadata.name));
      yield finding('claim-terminating', workload,
        `it stops pods whose claims are Terminating (${names}), which can delete their volumes`, {
          solution: 'retain the volumes, and then allow this rule. To use them again, follow docs/how-to/storage.md',
          commands: lost.map(({ spec }) => `kubectl patch pv ${spec.volumeName} -p '${RETAIN}'`),
        });
    }
  }
}

function releasedClaims(before: KubeObject, findings: Finding[], update: Update): string[] {
  const after = update.after.get(idOf(before));
  const has = (rule: string): boolean => findings.some((one) => one.rule === rule && idOf(one.object) === idOf(before));
  // the controller of a database or broker pauses the rolling update by itself
  if (after === undefined || has('recreated') || (has('restart') && !hasController(after, update.after))) {
    return claimsOf(before);
  }
  const kept = claimsOf({ ...before, spec: { ...before.spec, replicas: after.spec.replicas } });
  return claimsOf(before).filter((name) => !kept.includes(name));
}

function claimsOf(workload: KubeObject): string[] {
  const volumes = workload.spec.replicas === 0 ? [] : mapsIn(podSpecOf(workload).volumes);
  return [...claimNames(workload), ...volumes.flatMap(({ persistentVolumeClaim: claim }) => claim?.claimName ?? [])];
}
