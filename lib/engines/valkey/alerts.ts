import { Duration } from 'cdk8s';
import {
  Alert, FIRST_COMMAND, Panel, afterStart, fewerThan, missingMemberAlert, outageAlert, recently, runbook,
} from '../../workload';

const SOON = Duration.minutes(1);
/** The share of `maxmemory` and `maxclients` from which an alert fires. */
const NEARLY_FULL = 0.8;
/** cert-manager renews a certificate of 90 days when 30 remain. */
const EXPIRY_SECONDS = Duration.days(7).toSeconds();
const HEALTHY = `${recently('valkey_replica_link_up{selector}')} == 1 or ${recently('valkey_writable{selector}')}`;
const LIMITS = 'valkey-memory-and-connections';

/** Returns the Prometheus alerting rules of a store. The sidecar of each member exports the metrics. */
export function alerts(members: number, isCache: boolean): Alert[] {
  return [
    outageAlert({
      name: 'ValkeyNoPrimary',
      expr: fewerThan(1, 'valkey_writable{selector}'),
      summary: 'no primary accepts writes: the controller reports the reason',
    }),
    ...members > 1 ? [missingMemberAlert({
      name: 'ValkeyMemberMissing',
      expr: fewerThan(members, HEALTHY),
      summary: 'a replica is down or out of sync: if another member fails, writes may stop',
    }), afterStart({
      name: 'ValkeyNoFailover',
      expr: fewerThan(1, 'valkey_sentinel_quorum{selector}')
        + ' or max by (namespace) (valkey_sentinel_tilt{selector}) > 0',
      summary: 'the Sentinels lack a quorum, or one is stalled (TILT): a failover would fail or be late',
      severity: 'critical',
      ...runbook('no-automatic-failover'),
    })] : [],
    ...isCache ? [] : [{
      name: 'ValkeyMemoryNearlyFull', pendingPeriod: SOON,
      expr: `valkey_memory_used_bytes{selector} / valkey_memory_max_bytes{selector} > ${NEARLY_FULL}`,
      summary: 'maxmemory is nearly exhausted, after which writes fail: delete keys, or raise resources.memory',
      ...runbook(LIMITS, FIRST_COMMAND.shell('info memory')),
    }, {
      name: 'ValkeyPersistenceFailing', severity: 'critical', pendingPeriod: SOON,
      expr: 'valkey_aof_write_ok{selector} == 0 or valkey_aof_rewrite_ok{selector} == 0',
      summary: 'a member can\'t write its append-only file: check whether its volume is full',
      ...runbook('filling-volume'),
    }],
    {
      name: 'ValkeyConnectionsNearlyFull',
      expr: `valkey_connected_clients{selector} / valkey_max_clients{selector} > ${NEARLY_FULL}`,
      summary: 'maxclients is nearly exhausted on a member: new connections are about to be rejected',
      ...runbook(LIMITS, FIRST_COMMAND.shell('client list')),
    },
    {
      name: 'ValkeyCertificateExpiring',
      expr: `valkey_certificate_expiry_seconds{selector} < ${EXPIRY_SECONDS}`,
      summary: 'the certificate expires within a week, after which replication and clients fail: renew its Secret',
      ...runbook('expiring-certificate', FIRST_COMMAND.kubectl('get secrets --field-selector type=kubernetes.io/tls')),
    },
  ];
}

const rate = (metric: string): string => `sum(rate(valkey_${metric}_total{selector}[5m]))`;

/** Panels of the Grafana dashboard. */
export const PANELS: Panel[] = [
  { title: 'Commands per second', unit: 'ops', lines: { '{{pod}}': 'rate(valkey_commands_total{selector}[5m])' } },
  { title: 'Errors per second', unit: 'ops', lines: { '{{error}}': 'sum by (error) (rate(valkey_errors_total{selector}[5m]))' } },
  {
    title: 'Memory', unit: 'bytes',
    lines: { '{{pod}}': 'valkey_memory_used_bytes{selector}', 'maxmemory': 'min(valkey_memory_max_bytes{selector})' },
  },
  { title: 'Keys', lines: { '{{db}}': 'max by (db) (valkey_keys{selector})' } },
  {
    title: 'Lookups and removals per second', unit: 'ops',
    lines: { hits: rate('keyspace_hits'), misses: rate('keyspace_misses'), evicted: rate('evicted_keys'), expired: rate('expired_keys') },
  },
  { title: 'Clients', lines: { connected: 'sum(valkey_connected_clients{selector})', blocked: 'sum(valkey_blocked_clients{selector})' } },
  { title: 'Primary', lines: { '{{pod}}': 'valkey_primary{selector}' } },
  { title: 'Replication lag', unit: 'bytes', lines: { 'slowest replica': 'max(valkey_replica_lag_bytes{selector})' } },
];
