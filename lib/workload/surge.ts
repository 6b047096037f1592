import type { Construct } from 'constructs';
import { ProfileFact, warn } from '../core';
import type { ResolvedRollout } from './rollout';

/** @see https://github.com/kubernetes/kubernetes/issues/89209 */
export const ROOM_FOR_SURGE = new ProfileFact<boolean>('roomForSurge', true, (check, prop, value) => check.boolean(prop, value));

/** Makes a rolling update stop an old pod first if the quota has no room for another pod. `replicas`: undefined with an autoscaler. */
export function withinQuota(scope: Construct, rollout: ResolvedRollout, replicas: number | undefined): ResolvedRollout {
  if (rollout.recreates || rollout.isSurgeChosen || ROOM_FOR_SURGE.of(scope)) {
    return rollout;
  }
  ROOM_FOR_SURGE.note(scope, 'rollout.maxSurge', 0);
  if (replicas === 1) {
    warn(scope, 'rollout-with-downtime',
      'its only pod stops before the new pod starts, because roomForSurge is false: use two replicas');
  }
  return { ...rollout, maxSurge: 0, maxUnavailable: rollout.maxUnavailable || 1 };
}
