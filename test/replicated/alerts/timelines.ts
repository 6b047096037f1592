/** The values of the series of one target. */
type Samples = Record<string, number>;

/** `waiting`: its pod runs, and it isn't part of a working cluster. `gone`: it can't be scraped. */
type Role = 'primary' | 'replica' | 'waiting' | 'gone';

/** A cluster at one moment. */
export interface State {
  readonly roles: Role[];
  /** What real members have exported, instead of the model of `roles`. */
  readonly recorded?: Samples[];
  readonly hasController: boolean;
  /** Overrides the controller's metrics, by their names without the prefix. */
  readonly backups: Samples;
  readonly usedPercent: number;
  /** The sessions of the primary that have waited for a lock for seconds. */
  readonly longWaits?: number;
  readonly certificateDays: number;
}

export const STEP_SECONDS = 30;
const DAY_SECONDS = 86_400;
const HEALTHY: State = {
  roles: ['primary', 'replica', 'replica'], hasController: true, backups: {}, usedPercent: 70, certificateDays: 29,
};

const works = (role: Role): boolean => role === 'primary' || role === 'replica';

/** What a member of each engine exports. */
const EXPORTERS: Record<string, (role: Role, state: State, seconds: number) => Samples> = {
  PostgreSQL: (role, { longWaits = 0 }) => ({
    pg_locks_long_waits: role === 'primary' ? longWaits : 0,
    // a stopped server keeps its role
    patroni_primary: Number(role !== 'replica'),
    patroni_postgres_running: Number(works(role)),
    pg_scrape_collector_success: Number(works(role)),
  }),
  MySQL: (role, { longWaits = 0 }) => ({
    mysql_group_primary: Number(role === 'primary'),
    mysql_group_online: Number(works(role)),
    mysql_long_lock_waits: role === 'primary' ? longWaits : 0,
  }),
  Valkey: (role, { roles, certificateDays }) => ({
    [role === 'primary' ? 'valkey_writable' : 'valkey_replica_link_up']: Number(works(role)),
    valkey_sentinel_quorum: Number(roles.filter(works).length > 1),
    valkey_certificate_expiry_seconds: certificateDays * DAY_SECONDS,
  }),
  RabbitMQ: (role, { roles }) =>
    ({ rabbitmq_unreachable_cluster_peers_count: roles.length - (works(role) ? roles.filter(works).length : 1) }),
  CloudNativePG: (role, _, seconds) => ({
    cnpg_collector_up: Number(works(role)),
    cnpg_pg_replication_in_recovery: Number(role !== 'primary'),
    cnpg_last_error: 0,
    barman_cloud_cloudnative_pg_io_last_available_backup_timestamp: seconds,
  }),
};

function ofController({ backups, certificateDays }: State, seconds: number): Samples {
  const tasks = ['backup', 'archive', 'drill']
    .flatMap((task) => [[`${task}_last_success_timestamp_seconds`, seconds + 1], [`${task}_failed`, 0]]);
  const expiry = ['certificate_expiry_timestamp_seconds', seconds + certificateDays * DAY_SECONDS];
  const own = [...tasks, expiry, ...Object.entries(backups)].map(([name, value]) => [`cdk8s_patterns_${name}`, value]);
  return { up: 1, ...Object.fromEntries(own) };
}

function scrape(engine: string, namespace: string, state: State, seconds: number): Samples {
  const labelled = (labels: string, samples: Samples) =>
    Object.entries(samples).map(([series, value]) =>
      [series.replace(/^(\w+)\{?(.*?)\}?$/, `$1{namespace="${namespace}",${labels},$2}`), value]);
  return Object.fromEntries([
    ...state.roles.flatMap((role, i) =>
      (role === 'gone' ? []
        : labelled(`pod="orders-${i}"`, state.recorded?.[i] ?? EXPORTERS[engine](role, state, seconds)))),
    ...labelled('pod="orders-controller-a-b",container="controller"',
      state.hasController ? ofController(state, seconds) : {}),
    ...labelled(`persistentvolumeclaim="${engine === 'CloudNativePG' ? '' : 'data-'}orders-1"`, {
      kubelet_volume_stats_used_bytes: state.usedPercent, kubelet_volume_stats_available_bytes: 100 - state.usedPercent,
    }),
  ]);
}

/** Each phase has its minutes, and how the cluster differs from a healthy one. */
export type Timeline = [number, Partial<State>][];

/** Returns the `input_series` of promtool. */
export function seriesOf(engine: string, namespace: string, timeline: Timeline): object[] {
  const scrapes = timeline.flatMap(([minutes, state]) => Array(minutes * 60 / STEP_SECONDS).fill(state))
    .map((state, i) => scrape(engine, namespace, { ...HEALTHY, ...state }, i * STEP_SECONDS));
  return [...new Set(scrapes.flatMap(Object.keys))]
    .map((series) => ({ series, values: scrapes.map((samples) => samples[series] ?? 'stale').join(' ') }));
}
