import { Chart, Duration } from 'cdk8s';
import type { Construct } from 'constructs';
import { Alert, FIRST_COMMAND, runbook } from '../workload';

/** Longer than the grace period of a member whose volume is replaced on purpose. */
const PENDING = Duration.minutes(10);
/** Above the 70 % at which a volume with `maxSize` grows by itself. */
const NEARLY_FULL = 0.85;

/** Returns the alerts for the claims `<prefix>-<number>`, by metrics of kube-state-metrics and of the kubelets. */
export function claimAlerts(scope: Construct, prefix: string): Alert[] {
  const { namespace } = Chart.of(scope);
  const ofNamespace = namespace === undefined ? '' : `namespace="${namespace}",`;
  const selector = `${ofNamespace}persistentvolumeclaim=~"${prefix}-[0-9]+"`;
  // not the capacity, which includes the blocks that are reserved for root
  const [used, available] = ['used', 'available']
    .map((kind) => `max by (namespace, persistentvolumeclaim) (kubelet_volume_stats_${kind}_bytes{${selector}})`);
  const describe = FIRST_COMMAND.kubectl('describe pvc {{ $labels.persistentvolumeclaim }}');
  return [{
    name: 'ClaimTerminating',
    expr: `kube_persistentvolumeclaim_deletion_timestamp{${selector}} > 0`,
    summary: 'the claim {{ $labels.persistentvolumeclaim }} is deleted when its pod ends: '
      + 'set persistentVolumeReclaimPolicy of its PersistentVolume to Retain',
    pendingPeriod: PENDING,
    severity: 'critical',
    ...runbook('terminating-claim', describe),
  }, {
    name: 'VolumeNearlyFull',
    expr: `${used} / (${used} + ${available}) > ${NEARLY_FULL}`,
    summary: 'the volume of {{ $labels.persistentvolumeclaim }} is nearly full, and a full one stops writes: expand it',
    ...runbook('filling-volume', describe),
  }];
}
