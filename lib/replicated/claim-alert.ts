import { Chart, Duration } from 'cdk8s';
import type { Construct } from 'constructs';
import type { Alert } from '../workload';

/** Longer than the grace period of a member whose volume is replaced on purpose. */
const PENDING = Duration.minutes(10);

/** The alert for a deleted claim `<prefix>-<number>` that its pod still holds, by a metric of kube-state-metrics. */
export function claimAlert(scope: Construct, prefix: string): Alert {
  const { namespace } = Chart.of(scope);
  const ofNamespace = namespace === undefined ? '' : `namespace="${namespace}",`;
  const selector = `${ofNamespace}persistentvolumeclaim=~"${prefix}-[0-9]+"`;
  return {
    name: 'ClaimTerminating',
    expr: `kube_persistentvolumeclaim_deletion_timestamp{${selector}} > 0`,
    summary: 'the claim {{ $labels.persistentvolumeclaim }} is deleted when its pod ends: '
      + 'set persistentVolumeReclaimPolicy of its PersistentVolume to Retain',
    pendingPeriod: PENDING,
    severity: 'critical',
  };
}
