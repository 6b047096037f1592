import { Duration, Size } from 'cdk8s';
import type { Construct } from 'constructs';
import {
  BuiltInEngine, ClusterFacts, DatabasePrivileges, EngineSpec, GENERATED_FOLDER, GeneratedCertificate, HELD_SECONDS, MemberFolder, MemberVolume,
  PostgresFeatures, ServerTls, checkMinimum, checkReservedNames, checkServerTls, primaryAndReplicas, secretVariables,
} from '..';
import { FileSource, PodField, Variable, entryPoints } from '../../pod/config';
import { Check } from '../../core';
import { AppProtocol, Probe, Volume } from '../../pod';
import { Right } from '../../workload';
import { archiveParameters, checkBackups, readinessTag, withBackups } from './backup';
import { clientSpec } from './clients';
import {
  CLIENT_PORT, CONFIG_PATH, DATA_PATH, PATRONI_PORT, PGDATA, PRODUCT, PatroniConfigOptions, REPLICATION_USER, REWIND_USER,
  SOCKET_PATH, SUPERUSER, patroniConfig, patroniConfigMaps, restartSettings, trialConfig,
} from './config';
import { Declared, controllerSpec } from './controller';
import { PostgresExtension, resolveExtensions, withExtensionParameters } from './extensions';
import { featuresOf } from './features';
import { INTERPRETER, PostgresImage } from './image';
import { PostgresInitdb, checkInitdb, initdbOptions } from './initdb';
import { PostgresLogicalSlot, resolveSlots, slotParameters } from './logical-slots';
import { MIN_PROCESS_MEMORY, defaultProcessMemory } from './memory-limit';
import { memberMetrics } from './metrics';
import { checkParameters } from './parameter-check';
import { PASSWORDS, PASSWORDS_IN_VARIABLES, passwordKeys, systemUsers } from './system-users';
import { tune } from './tuning';
import { checkUpgrade, withUpgrade } from './upgrade';
import { PostgresVersion, RELEASES } from './version';

/** Props of PostgreSQL with automatic failover by Patroni. */
export interface PostgresqlEngineProps {
  /** The PostgreSQL version. A new major version for existing data needs `upgradeFrom`. */
  readonly version: PostgresVersion;

  /**
   * Confirms a major upgrade in place (`pg_upgrade`) from this version to `version`, which pauses all clients and can't be undone.
   *
   * @default - members don't start on the data of another major version
   * @see https://www.postgresql.org/docs/current/pgupgrade.html
   */
  readonly upgradeFrom?: PostgresVersion;

  /**
   * The image that the cluster runs before the major upgrade, if that is a custom one.
   *
   * @default - Percona's image of `upgradeFrom`
   */
  readonly upgradeFromImage?: PostgresImage;

  /**
   * The container image.
   *
   * @default PostgresImage.percona(version)
   */
  readonly image?: PostgresImage;

  /**
   * Server parameters (postgresql.conf): `{ max_connections: '200' }`. They override the values derived from the resources,
   * such as `shared_buffers`.
   *
   * @default - memory and parallelism are derived from the resources; lock waits and slow statements are logged, without bound values
   * @see https://www.postgresql.org/docs/current/runtime-config.html
   */
  readonly parameters?: { [name: string]: string };

  /**
   * Maximum replication lag, as WAL that a replica has yet to replay. Above it, the readiness probe fails, and the `-replicas`
   * Service excludes the replica until it has caught up.
   *
   * @default Size.mebibytes(64)
   * @see https://patroni.readthedocs.io/en/latest/rest_api.html (GET /read-only?lag=)
   */
  readonly maximumReplicaLag?: Size;

  /**
   * The TLS (SSL) server certificate. With it, all clients must use TLS: `inspect` names those that don't yet.
   *
   * @default - a generated certificate, which members and connected apps verify. Clients without TLS are accepted too
   */
  readonly tls?: ServerTls;

  /**
   * Extensions to install (`CREATE EXTENSION`), with their `shared_preload_libraries`.
   *
   * @default - none: owners can install trusted extensions themselves
   */
  readonly extensions?: PostgresExtension[];

  /**
   * Logical replication slots that survive failovers, for change data capture (CDC, Debezium). They set `wal_level` to `logical`.
   *
   * @default - none
   */
  readonly logicalSlots?: PostgresLogicalSlot[];

  /**
   * Settings that exist only at bootstrap: encoding, locale, collation, data checksums and WAL segment size.
   *
   * @default - UTF8, C.UTF-8, with data checksums
   */
  readonly initdb?: PostgresInitdb;

  /**
   * The private memory of one server process. A statement that needs more fails with "out of memory", instead of causing an OOM kill.
   *
   * @default - the memory of a member, without `shared_buffers` and a reserve for the other processes
   */
  readonly processMemoryLimit?: Size;
}

/** Four segments of WAL: what a busy primary writes in a second or two. */
const MAXIMUM_REPLICA_LAG = Size.mebibytes(64);
/** libpq's `connect_timeout`: without it, the kernel tries for two minutes to reach a deleted pod. */
const CONNECT_TIMEOUT_SECONDS = 3;
/**
 * A WAL receiver connects asynchronously and ignores `connect_timeout`. It needs `tcp_user_timeout`, which limits the wait for any
 * packet, including the first. No environment variable sets it, so all connections of a member use a connection service file.
 *
 * @see https://www.postgresql.org/docs/current/libpq-connect.html#LIBPQ-CONNECT-TCP-USER-TIMEOUT
 */
const SERVICE = 'members';
const SERVICE_FILE = 'pg_service.conf';
const TCP_USER_TIMEOUT = Duration.seconds(5);
const SERVICE_FILES = { [SERVICE_FILE]: `[${SERVICE}]\ntcp_user_timeout=${TCP_USER_TIMEOUT.toMilliseconds()}\n` };
const PATRONI = { name: 'patroni', port: PATRONI_PORT, appProtocol: AppProtocol.HTTPS };
/** Members and the controller use both ports, clients only the first. */
const PORTS = [{ name: PRODUCT, port: CLIENT_PORT }, PATRONI].map((port) => ({ ...port, betweenMembers: true, forController: true }));
/** A new primary gets connections only when it is ready. A member counts as unready after 14 seconds. */
const PROBED_OFTEN = { port: PATRONI_PORT, period: Duration.seconds(2), failureThreshold: 7 };
/** Patroni starts its REST server after the first response of the API server. A restart would only delay that. */
const STARTUP = Probe.http('/liveness', { ...PROBED_OFTEN, failureThreshold: Duration.days(1).toSeconds() / 2 });
/** Succeeds while Patroni works, however long the server takes to start or to recover. */
const LIVENESS = Probe.http('/liveness', { port: PATRONI_PORT });
const USER_NAMES = systemUsers(['SUPERUSER', 'REPLICATION', 'REWIND', 'RESTAPI']);
const PASSWORD_KEYS = passwordKeys(['SUPERUSER', 'REPLICATION', 'REWIND', 'RESTAPI']);
/** The shutdown checkpoint may have to write all of shared_buffers. */
const STOP_SECONDS = 120;
/** With less, a Patroni callback beside a busy server causes an OOM kill. */
const MIN_MEMORY = Size.mebibytes(256);

/** @internal */
export class PostgresqlEngine extends BuiltInEngine<PostgresqlEngineProps> {
  public readonly product = PRODUCT;

  /**
   * @internal
   */
  public get _postgres(): () => PostgresFeatures {
    return () => featuresOf(this.props);
  }

  protected specFor(scope: Construct, cluster: ClusterFacts): EngineSpec {
    const check = new Check(scope);
    const declared = this.check(check, cluster);
    const { image, user, programs: folder } = this.image.options;
    const config = this.configOptions(check, cluster, declared);
    const processMemory = this.props.processMemoryLimit ?? defaultProcessMemory(cluster.memory, { ...config.derived, ...config.declared });
    const passwords = cluster.passwords(PASSWORDS);
    const { tls } = this.props;
    const generated = new GeneratedCertificate(scope, cluster.name, tls?._declared);
    const spec = withBackups(cluster, { programs: folder, passwords, files: generated.authorityFiles }, {
      image,
      user,
      // for initdb and peer authentication
      userName: SUPERUSER,
      tools: { image, user, interpreter: INTERPRETER },
      command: [...INTERPRETER, `${CONFIG_PATH}/start.py`, folder, PGDATA, `${CONFIG_PATH}/patroni.yml`],
      env: { ...environment(cluster, passwords.name, processMemory), ...USER_NAMES },
      variables: {
        PATRONI_NAME: Variable.podField(PodField.NAME),
        PATRONI_KUBERNETES_NAMESPACE: Variable.podField(PodField.NAMESPACE),
        // start.py waits for them, and tries more often than the kubelet
        ...secretVariables(passwords, PASSWORD_KEYS, { optional: true }),
      },
      folder: memberFolder(config),
      restartFor: JSON.stringify(restartSettings(config)),
      files: { ...tls?.files, [GENERATED_FOLDER]: FileSource.secretFolder(generated.secret), ...generated.authorityFiles },
      volumes: volumes(cluster),
      dataPath: DATA_PATH,
      ports: PORTS,
      endpoints: primaryAndReplicas(PRODUCT),
      userSupport: { privileges: Object.values(DatabasePrivileges), connectionLimit: true, searchPath: true },
      // safe to open to Prometheus: GET requests change nothing, and all others require a password
      metrics: memberMetrics(cluster, PATRONI.name, this.lag),
      startup: STARTUP,
      liveness: LIVENESS,
      // the primary, or a replica within this lag of the position that the primary published in its last loop
      readiness: Probe.http(`/read-only?lag=${this.lag.toKibibytes()}kB${readinessTag(cluster)}`, PROBED_OFTEN),
      preStop: [...INTERPRETER, `${CONFIG_PATH}/switchover.py`, folder, PGDATA, SOCKET_PATH, String(HELD_SECONDS)],
      terminationGrace: Duration.seconds(HELD_SECONDS + STOP_SECONDS),
      rights: rights(cluster, passwords.name),
      ...clientSpec(tls),
      reservedConfigMaps: patroniConfigMaps(cluster.name),
      exemptions: [PASSWORDS_IN_VARIABLES],
      controller: controllerSpec(config, declared),
    });
    return withUpgrade(this.props, spec);
  }

  private get image(): PostgresImage {
    return this.props.image ?? PostgresImage.percona(this.props.version);
  }

  private get parameters(): { [name: string]: string } {
    return this.props.parameters ?? {};
  }

  private get lag(): Size {
    return this.props.maximumReplicaLag ?? MAXIMUM_REPLICA_LAG;
  }

  private check(check: Check, cluster: ClusterFacts): Declared {
    const props = check.props('DatabaseEngine.postgresql()', this.props, 'PostgresqlEngineProps');
    const { version, tls, initdb = {}, logicalSlots = [], processMemoryLimit = MIN_PROCESS_MEMORY } = props;
    const { members, memory } = cluster;
    RELEASES.checkVersion(check, 'DatabaseEngine.postgresql()', version);
    const [extensions, slots] = check.all(
      () => this.checkImageAndExtensions(check, cluster),
      () => resolveSlots(check, logicalSlots, cluster, version),
      () => check.size('maximumReplicaLag', this.lag),
      () => check.size('processMemoryLimit', processMemoryLimit, MIN_PROCESS_MEMORY),
      () => checkServerTls(check, tls, 'PostgreSQL'),
      () => checkBackups(check, cluster, this.parameters),
      () => checkInitdb(check, initdb),
      () => checkUpgrade(check, props, cluster),
      () => checkReservedNames(check, cluster, RESERVED_NAMES),
      () => {
        checkMinimum(check, 'resources.memory', memory, MIN_MEMORY, 'PostgreSQL, Patroni and its callbacks need room');
        checkParameters(check, this.parameters, { members, memory, major: version.major, hasFallback: true });
      },
    );
    return { extensions, slots, initdb };
  }

  private checkImageAndExtensions(check: Check, { accounts }: ClusterFacts): Declared['extensions'] {
    const { version, image, extensions = [] } = this.props;
    if (image !== undefined) {
      check.instance('the image of PostgreSQL', image, PostgresImage, 'PostgresImage.of() or PostgresImage.percona()');
    }
    this.image._check(check, version);
    const resolved = resolveExtensions(check, extensions, accounts.map(({ database }) => database!), this.image._extensions(version));
    this.image._checkRelease(check, resolved.map(({ name }) => name));
    return resolved;
  }

  private configOptions(check: Check, cluster: ClusterFacts, { extensions, slots, initdb }: Declared): PatroniConfigOptions {
    const { name, members, durability, confirmDataDeletion, selector } = cluster;
    const { version, tls } = this.props;
    return {
      name,
      members,
      durability,
      confirmDataDeletion,
      selector,
      programs: this.image.options.programs,
      isEncrypted: tls !== undefined,
      restoreFrom: cluster.restoreFrom,
      derived: {
        ...tune(cluster, this.parameters), ...archiveParameters(cluster), ...slotParameters(check, slots, this.parameters, cluster, version),
      },
      declared: withExtensionParameters(check, extensions, this.parameters),
      initdb: initdbOptions(initdb, version.major),
    };
  }
}

/** @see https://www.postgresql.org/docs/current/manage-ag-templatedbs.html */
const RESERVED_NAMES = {
  product: 'PostgreSQL',
  databases: ['postgres', 'template0', 'template1'],
  users: [SUPERUSER, REPLICATION_USER, REWIND_USER, 'public', 'none'],
  userPrefix: 'pg_',
};

function memberFolder(config: PatroniConfigOptions): MemberFolder {
  const settings = { 'patroni.yml': patroniConfig(config), 'parameters.json': trialConfig(config) };
  return {
    name: 'patroni',
    path: CONFIG_PATH,
    files: {
      ...settings,
      ...SERVICE_FILES,
      ...entryPoints('engine/member', 'switchover'),
      ...entryPoints('postgresql/member', 'start', 'member', 'watchdog', 'base_backup', 'on_role_change', 'post_bootstrap'),
    },
    // shared settings change without a restart; `restartFor` covers the others
    reloadable: Object.keys(settings),
  };
}

function environment({ headlessService }: ClusterFacts, systemSecret: string, processMemory: Size): { [variable: string]: string } {
  const address = `$(PATRONI_NAME).${headlessService}.$(PATRONI_KUBERNETES_NAMESPACE).svc`;
  return {
    PATRONI_RESTAPI_CONNECT_ADDRESS: `${address}:${PATRONI_PORT}`,
    PATRONI_POSTGRESQL_CONNECT_ADDRESS: `${address}:${CLIENT_PORT}`,
    PGCONNECT_TIMEOUT: String(CONNECT_TIMEOUT_SECONDS),
    PGSERVICEFILE: `${CONFIG_PATH}/${SERVICE_FILE}`,
    PGSERVICE: SERVICE,
    // written by programs/member/runtime_config.py, with the current passwords
    PATRONICTL_CONFIG_FILE: '/dev/shm/patroni',
    SYSTEM_CREDENTIALS_NAME: systemSecret,
    PROCESS_MEMORY_KIB: String(processMemory.toKibibytes()),
  };
}

function volumes({ memory }: ClusterFacts): MemberVolume[] {
  return [
    { name: 'run', path: SOCKET_PATH, volume: Volume.scratch(Size.mebibytes(16)) },
    // for parallel queries, which soon fill the container runtime's default of 64 MiB
    { name: 'shm', path: '/dev/shm', volume: Volume.memory(Size.mebibytes(Math.ceil(memory.toMebibytes({ rounding: 1 }) / 4))) },
  ];
}

/** Returns the RBAC rules that Patroni needs to store its state in Kubernetes. @see https://patroni.readthedocs.io/en/latest/kubernetes.html */
function rights({ name, possibleMemberNames }: ClusterFacts, systemSecret: string): Right[] {
  return [
    // RBAC can't limit these to names: Patroni selects by labels, and recreates a deleted leader lock by a POST
    { resource: 'configmaps', verbs: ['create', 'list', 'watch'] },
    { resource: 'configmaps', verbs: ['get', 'patch'], names: patroniConfigMaps(name) },
    { resource: 'pods', verbs: ['list', 'watch'] },
    // all possible members: a removed member updates its status and role label until it has stopped
    { resource: 'pods', verbs: ['patch'], names: possibleMemberNames },
    // a terminating member checks whether it is removed by a scale-down
    { apiGroup: 'apps', resource: 'statefulsets', verbs: ['get'], names: [name] },
    // an empty member doesn't bootstrap while another claim may have data, and the own claim limits the retained WAL
    { resource: 'persistentvolumeclaims', verbs: ['get'], names: possibleMemberNames.map((one) => `data-${one}`) },
    // a member applies changed system passwords without a restart
    { resource: 'secrets', verbs: ['get', 'watch'], names: [systemSecret] },
  ];
}
