import { Duration } from 'cdk8s';
import {
  Alert, FIRST_COMMAND, Panel, fewerThan, missingMemberAlert, outageAlert, quorum, recently, runbook,
} from '../../workload';

const UNREACHABLE = 'rabbitmq_unreachable_cluster_peers_count{selector}';
const SECTION = 'rabbitmq-memory-and-clients';
const ctl = FIRST_COMMAND.shell;

/** Returns the Prometheus alerting rules of a broker. @see https://www.rabbitmq.com/docs/prometheus */
export function alerts(members: number): Alert[] {
  return [noMajority(members), memberMissing(members), ...MEMBER_ALERTS];
}

/** Each queue has a replica on every member, so queues lose their quorum with the members. Absent metrics mean that no member is up. */
function noMajority(members: number): Alert {
  return outageAlert({
    name: 'RabbitmqNoMajority',
    expr: `min by (namespace) (${UNREACHABLE}) > ${members - quorum(members)} or absent(${UNREACHABLE})`,
    summary: 'no member reaches a majority: quorum queues neither accept nor deliver messages until more members are up',
  });
}

function memberMissing(members: number): Alert {
  return missingMemberAlert({
    name: 'RabbitmqMemberMissing',
    expr: `max by (namespace) (${UNREACHABLE}) > 0`
      + ` unless count by (namespace) (${recently(UNREACHABLE)}) > count by (namespace) (${UNREACHABLE})`,
    summary: 'a member of the broker is unreachable: if another member fails, quorum queues may lose their majority',
  }, fewerThan(members, `${UNREACHABLE} == bool 0`));
}

const MEMBER_ALERTS: Alert[] = [
  {
    name: 'RabbitmqMemoryAlarm', severity: 'critical', pendingPeriod: Duration.minutes(1),
    expr: 'max by (namespace, pod) (rabbitmq_alarms_memory_used_watermark{selector}) > 0',
    summary: 'a member has reached its memory high watermark: all publishers are blocked until consumers have caught up',
    ...runbook(SECTION, ctl('cluster_status')),
  },
  {
    name: 'RabbitmqDiskAlarm', severity: 'critical', pendingPeriod: Duration.minutes(1),
    expr: 'max by (namespace, pod) (rabbitmq_alarms_free_disk_space_watermark{selector}) > 0',
    summary: 'a member\'s volume is nearly full: all publishers are blocked until disk space is freed',
    ...runbook('filling-volume', ctl('cluster_status')),
  },
  {
    name: 'RabbitmqUnroutable',
    expr: 'sum(rate(rabbitmq_global_messages_unroutable_dropped_total{selector}[5m])) > 0',
    summary: 'unroutable messages are dropped: publish with the mandatory flag, or bind a queue',
    ...runbook(SECTION, ctl('list_channels vhost user name')),
  },
  {
    name: 'RabbitmqUnacknowledged', pendingPeriod: Duration.minutes(15),
    expr: 'sum(rabbitmq_queue_messages_unacked{selector}) > 10000 and deriv(sum(rabbitmq_queue_messages_unacked{selector})[15m:1m]) > 0',
    summary: 'the number of unacknowledged messages is growing: check for stuck consumers and an unlimited prefetch count',
    ...runbook(SECTION, ctl('list_channels user name messages_unacknowledged prefetch_count')),
  },
  {
    name: 'RabbitmqConnectionChurn', pendingPeriod: Duration.minutes(15),
    expr: 'sum(rate(rabbitmq_connections_opened_total{selector}[5m])) > 10',
    summary: 'clients open more than ten connections per second: use long-lived connections',
    ...runbook(SECTION, ctl('list_connections user peer_host connected_at')),
  },
];

/** Panels of the Grafana dashboard. @see https://www.rabbitmq.com/docs/prometheus */
export const PANELS: Panel[] = [
  {
    title: 'Messages in queues',
    lines: { ready: 'sum(rabbitmq_queue_messages_ready{selector})', unacknowledged: 'sum(rabbitmq_queue_messages_unacked{selector})' },
  },
  {
    title: 'Messages per second', unit: 'ops',
    lines: Object.fromEntries(['received', 'confirmed', 'delivered', 'acknowledged', 'redelivered', 'unroutable_dropped']
      .map((what) => [what.replace('_', ', '), `sum(rate(rabbitmq_global_messages_${what}_total{selector}[5m]))`])),
  },
  {
    title: 'Clients',
    lines: Object.fromEntries(['connections', 'channels', 'consumers'].map((what) => [what, `sum(rabbitmq_${what}{selector})`])),
  },
  { title: 'Unreachable members', lines: { 'from {{pod}}': 'rabbitmq_unreachable_cluster_peers_count{selector}' } },
  {
    title: 'Memory', unit: 'bytes',
    lines: { '{{pod}}': 'rabbitmq_process_resident_memory_bytes{selector}', 'high watermark': 'min(rabbitmq_resident_memory_limit_bytes{selector})' },
  },
  {
    title: 'Free disk space', unit: 'bytes',
    lines: { '{{pod}}': 'rabbitmq_disk_space_available_bytes{selector}', 'free disk space limit': 'max(rabbitmq_disk_space_available_limit_bytes{selector})' },
  },
];
