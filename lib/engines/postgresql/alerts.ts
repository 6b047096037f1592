import { Duration, Size } from 'cdk8s';
import { Alert, FIRST_COMMAND, fewerThan, missingMemberAlert, outageAlert, recently, runbook } from '../../workload';

/** More than two scrape intervals: the metrics are timestamps, which age between scrapes. */
const STALE_SECONDS = 120;
const RUNNING = 'patroni_postgres_running{selector}';
const LAG = runbook('replication-lag', FIRST_COMMAND.inPod('patronictl list'));

/**
 * Returns the alerting rules on Patroni's metrics. `lag` is the maximum replication lag, and `primary` the metric of the leader.
 *
 * @see https://patroni.readthedocs.io/en/latest/rest_api.html#monitoring-endpoint
 */
export function alerts(members: number, lag: Size, primary: string): Alert[] {
  return [
    outageAlert({
      name: 'PostgresqlNoPrimary',
      // Patroni keeps reporting the role of a server that has stopped
      expr: fewerThan(1, `${primary} * ${RUNNING}`),
      summary: 'there is no primary: the controller reports the reason',
    }),
    missingMemberAlert({
      name: 'PostgresqlMemberMissing',
      expr: fewerThan(members, recently(RUNNING)),
      summary: 'a member is missing or its server isn\'t running: after one more failure, no replica may be left to confirm writes',
    }),
    {
      name: 'PostgresqlNotStreaming',
      expr: 'patroni_replica{selector} == 1 and patroni_postgres_streaming{selector} == 0',
      summary: 'a replica doesn\'t stream from the primary: it confirms no writes, and falls behind',
      ...runbook('missing-member'),
    },
    {
      name: 'PostgresqlStandbyLags',
      // a busy primary writes this much between the scrapes of two members, so the last replayed transaction must be old too
      expr: `scalar(max(patroni_xlog_location{selector})) - patroni_xlog_replayed_location{selector} > ${lag.toKibibytes() * 1024}`
        + ` and time() - patroni_xlog_replayed_timestamp{selector} > ${STALE_SECONDS} and patroni_replica{selector} == 1`
        + ` and ${RUNNING} == 1`,
      summary: 'a replica lags by more than maximumReplicaLag: the Service -replicas excludes it, and it is the last candidate for a failover',
      ...LAG,
    },
    {
      name: 'PostgresqlPendingRestart', pendingPeriod: Duration.minutes(30),
      expr: 'patroni_pending_restart{selector} == 1',
      summary: 'a changed parameter requires a restart: the controller restarts one member at a time, when all are healthy',
      ...runbook('pending-restart'),
    },
    {
      name: 'PostgresqlStoreUnseen', severity: 'critical', pendingPeriod: Duration.minutes(1),
      expr: `time() - patroni_dcs_last_seen{selector} > ${STALE_SECONDS}`,
      summary: 'a member can\'t reach the API server: the primary continues while it reaches all members, and is demoted otherwise',
      ...runbook('no-automatic-failover', FIRST_COMMAND.kubectl('logs {{ $labels.pod }} --tail=50')),
    },
    {
      name: 'PostgresqlPaused', pendingPeriod: Duration.hours(1),
      expr: 'max(patroni_is_paused{selector}) == 1',
      summary: 'Patroni is paused: there is no automatic failover (patronictl resume)',
      ...runbook('no-automatic-failover'),
    },
  ];
}
