import { AUTHORITY_FOLDER, Durability, GENERATED_FOLDER, Parameters, ServerTls } from '..';
import { toYaml } from '../../core/manifest';
import type { InitdbOption } from './initdb';
import { loggingParameters } from './logging';
import { LOST_CLIENT_PARAMETERS } from './lost-clients';
import { splitParameters } from './tuning';

export const PRODUCT = 'postgresql';

/** The label that Patroni keeps on a member's pod, and its values. service_label.py copies it to `role`, which the Services select. */
export const ROLE_LABEL = 'cdk8s-patterns/patroni-role';
export const PRIMARY = 'primary';
export const REPLICA = 'replica';

export const CLIENT_PORT = 5432;
/** Patroni's REST API. */
export const PATRONI_PORT = 8008;

/** The mount path of the volume. The data directory is below it, because PostgreSQL rejects a mount point, which belongs to root. */
export const DATA_PATH = '/var/lib/postgresql';
export const PGDATA = `${DATA_PATH}/pgdata`;
export const SOCKET_PATH = '/run/postgresql';
/** Patroni's configuration and the programs that it calls. */
export const CONFIG_PATH = '/etc/patroni';

/** The names of the system users. */
export const SUPERUSER = 'postgres';
export const REPLICATION_USER = 'replicator';
export const REWIND_USER = 'rewinder';
export const RESTAPI_USER = 'patroni';

/** Returns the ConfigMaps that Patroni creates for the cluster's state. No manifest may use these names. */
export function patroniConfigMaps(name: string): string[] {
  return ['config', 'leader', 'sync', 'failover'].map((suffix) => `${name}-${suffix}`);
}

export interface PatroniConfigOptions {
  readonly name: string;
  readonly selector: { [label: string]: string };
  readonly members: number;
  readonly durability: Durability;
  /** Whether Patroni is forbidden to delete or overwrite data automatically. */
  readonly confirmDataDeletion: boolean;
  readonly programs: string;
  /** The parameters that the library derives from other props. */
  readonly derived: Parameters;
  /** The user's parameters, and those of extensions. They override `derived`. */
  readonly declared: Parameters;
  readonly initdb: InitdbOption[];
  /** The source of the data, if the cluster isn't bootstrapped by initdb. */
  readonly restoreFrom?: { readonly standby: boolean };
  /** Whether TLS is required. */
  readonly isEncrypted: boolean;
}

/** Patroni's API always presents it, and the server unless `tls` has another. */
const GENERATED = { certfile: `${GENERATED_FOLDER}/tls.crt`, keyfile: `${GENERATED_FOLDER}/tls.key` };
/** Time until a silent replication connection is closed: well above the round trip to any region. */
const WAL_TIMEOUT = '5s';
/** Patroni's default, in bytes: an asynchronous replica that lacks more WAL isn't promoted. */
const ASYNCHRONOUS_LAG = 1048576;
/** Patroni has no value that turns the check off. */
const ANY_LAG = Number.MAX_SAFE_INTEGER;

/**
 * Returns Patroni's dynamic configuration, which all members share. Patroni reads it from its file only at bootstrap. Afterwards
 * the controller reconciles it.
 *
 * @see https://patroni.readthedocs.io/en/latest/dynamic_configuration.html
 */
export function sharedConfig(options: PatroniConfigOptions): { [key: string]: any } {
  return {
    // Patroni's minimum: the time until the failover from an unresponsive primary
    ttl: 20,
    // loop_wait + 2 * retry_timeout <= ttl must hold; a crashed server is detected within one loop
    loop_wait: 2,
    retry_timeout: 5,
    // fail over at once instead of waiting for crash recovery
    primary_start_timeout: 0,
    primary_stop_timeout: 10,
    ...synchronous(options),
    failsafe_mode: true,
    check_timeline: true,
    // how long the primary retains WAL for a member without a pod; wal_limit.py limits the size
    member_slots_ttl: 1800,
    postgresql: {
      use_pg_rewind: !options.confirmDataDeletion,
      use_slots: true,
      parameters: {
        wal_level: 'replica',
        wal_log_hints: 'on',
        // a server that recovers by itself keeps the lock, also on a full disk. Without synchronous replicas, a failover would lose writes
        restart_after_crash: isSynchronous(options) ? 'off' : 'on',
        ...sharedParameters(options),
      },
    },
  };
}

function isSynchronous({ durability, members }: PatroniConfigOptions): boolean {
  return members > 1 && durability !== Durability.BEST_EFFORT;
}

/** @see https://patroni.readthedocs.io/en/latest/replication_modes.html#quorum-commit-mode */
function synchronous(options: PatroniConfigOptions): { [key: string]: any } {
  const { durability, members } = options;
  return {
    synchronous_mode: isSynchronous(options) ? 'quorum' : 'off',
    synchronous_mode_strict: durability === Durability.ZERO_LOSS,
    // with the primary, a majority has every acknowledged write
    synchronous_node_count: Math.max(1, Math.floor(members / 2)),
    // the quorum has every acknowledged write, however much unconfirmed WAL the primary had
    maximum_lag_on_failover: isSynchronous(options) ? ANY_LAG : ASYNCHRONOUS_LAG,
  };
}

/** Returns patroni.yml. It has no passwords, and no values that differ between members. */
export function patroniConfig(options: PatroniConfigOptions): string {
  return `${yaml({ scope: options.name })}${yaml({ ...localConfig(options), bootstrap: bootstrapConfig(options) })}`;
}

/** @see https://patroni.readthedocs.io/en/latest/replica_bootstrap.html */
function bootstrapConfig(options: PatroniConfigOptions): object {
  const { restoreFrom, initdb, programs } = options;
  const dcs = sharedConfig(options);
  if (restoreFrom?.standby) {
    // only here: with a `restore_command`, every failover waits for the store
    const command = `python3 ${CONFIG_PATH}/archive_get.py restoreFrom %f %p standby`;
    return { dcs: { ...dcs, standby_cluster: { create_replica_methods: ['restore_standby'], restore_command: command } } };
  }
  // with `backup`, the program runs initdb only if the backup path is empty
  return usesStore(options) ? { dcs, method: 'restore', restore: restoreMethod(programs, 'primary') } : { dcs, initdb };
}

function usesStore({ restoreFrom, derived }: PatroniConfigOptions): boolean {
  return restoreFrom !== undefined || 'archive_command' in derived;
}

function restoreMethod(programs: string, role: 'primary' | 'standby'): object {
  return { command: `python3 ${CONFIG_PATH}/restore.py ${programs} ${role}`, no_params: true };
}

/**
 * Returns the input of parameter_trial.py, which tests the user's parameters before a server starts with
 * them. restore.py reads `initdb` too.
 */
export function trialConfig(options: PatroniConfigOptions): string {
  const declared = splitParameters(options.declared).local;
  const initdb = options.initdb.map((option) => `--${typeof option === 'string' ? option : Object.entries(option)[0].join('=')}`);
  const trial = Object.keys(declared).length > 0 && { defaults: defaultParameters(options), initdb };
  return JSON.stringify({ declared, ...trial, ...(usesStore(options) && { initdb }) }, undefined, 2);
}

function sharedParameters({ derived, declared }: PatroniConfigOptions): Parameters {
  return splitParameters({ ...derived, ...declared }).shared;
}

/**
 * Connections for system users, so that failover and inspection work when `max_connections` is exhausted: for the rewind user,
 * and for the superuser, of which Patroni uses two or three and the controller one.
 */
export const RESERVED_CONNECTIONS = { reserved_connections: '3', superuser_reserved_connections: '6' };

/** Through JSON, which leaves out the fields that are `undefined`. */
const yaml = (content: object): string => toYaml(JSON.parse(JSON.stringify(content)));

/**
 * Returns the settings whose change restarts the members. Those that depend on the number of members are changed without a restart.
 */
export function restartSettings(options: PatroniConfigOptions): object {
  return [{ scope: options.name, ...localConfig(options) }, sharedParameters(options)];
}

/** The settings that each member reads from its file when its pod starts. runtime_config.py adds the hooks. */
function localConfig(options: PatroniConfigOptions): object {
  const { selector, programs, declared, isEncrypted, confirmDataDeletion } = options;
  const host = isEncrypted ? 'hostssl' : 'host';
  return {
    // an unchanged state is logged once instead of in each loop. Older versions of Patroni ignore it
    log: { deduplicate_heartbeat_logs: true },
    kubernetes: {
      use_endpoints: false,
      labels: { 'app.kubernetes.io/component': selector['app.kubernetes.io/component'] },
      scope_label: 'app.kubernetes.io/instance',
      role_label: ROLE_LABEL,
      leader_label_value: PRIMARY,
      follower_label_value: REPLICA,
      standby_leader_label_value: PRIMARY,
    },
    // IPv4 and IPv6
    restapi: { listen: `*:${PATRONI_PORT}`, ...GENERATED },
    ctl: { cacert: `${AUTHORITY_FOLDER}/ca.crt` },
    // watchdog.py. `testing` is Patroni's driver for a named pipe. The margin leaves room for a loop that waits for the API server
    watchdog: { mode: 'automatic', driver: 'testing', device: '/dev/shm/watchdog', safety_margin: 3 },
    postgresql: {
      listen: `*:${CLIENT_PORT}`,
      data_dir: PGDATA,
      bin_dir: programs,
      pgpass: '/tmp/pgpass',
      use_unix_socket: true,
      // A replica is a candidate only once Patroni has read its timeline by a replication connection. That must need no
      // password, because only a primary can store one that has changed while all members were stopped
      use_unix_socket_repl: true,
      remove_data_directory_on_rewind_failure: !confirmDataDeletion,
      remove_data_directory_on_diverged_timelines: !confirmDataDeletion,
      // as in base_backup.py, for `patronictl reinit --from-leader`
      basebackup: ['no-slot', { checkpoint: 'fast' }],
      // also without `standby`, so that a promotion restarts no member
      ...(options.restoreFrom && { restore_standby: { ...restoreMethod(programs, 'standby'), no_leader: true } }),
      callbacks: { on_role_change: `python3 ${CONFIG_PATH}/on_role_change.py ${programs}/psql ${SOCKET_PATH}` },
      authentication: {
        superuser: { username: SUPERUSER },
        replication: { username: REPLICATION_USER },
        rewind: { username: REWIND_USER },
      },
      pg_hba: [
        'local all all peer',
        `local replication ${REPLICATION_USER} peer map=patroni`,
        `${host} replication ${REPLICATION_USER} all scram-sha-256`,
        `${host} all all all scram-sha-256`,
      ],
      pg_ident: [`patroni ${SUPERUSER} ${REPLICATION_USER}`],
      parameters: { ...defaultParameters(options), ...splitParameters(declared).local },
    },
  };
}

function defaultParameters({ derived, declared, isEncrypted }: PatroniConfigOptions): Parameters {
  return {
    unix_socket_directories: SOCKET_PATH,
    password_encryption: 'scram-sha-256',
    synchronous_commit: 'on',
    wal_sender_timeout: WAL_TIMEOUT,
    wal_receiver_timeout: WAL_TIMEOUT,
    logging_collector: 'off',
    // a container has none unless it requests them: if its node has some, a server that tries them crashes
    huge_pages: 'off',
    ...RESERVED_CONNECTIONS,
    ...LOST_CLIENT_PARAMETERS,
    ssl: 'on',
    ssl_cert_file: isEncrypted ? ServerTls.CERTIFICATE : GENERATED.certfile,
    ssl_key_file: isEncrypted ? ServerTls.KEY : GENERATED.keyfile,
    log_line_prefix: '%m [%p] %q%u@%d ',
    ...loggingParameters(declared),
    ...splitParameters(derived).local,
  };
}
