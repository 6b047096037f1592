import { Duration, Size } from 'cdk8s';
import type { Construct } from 'constructs';
import {
  BuiltInEngine, ClusterFacts, DatabasePrivileges, Durability, EngineSpec, HELD_SECONDS, STARTS_WITHIN_A_DAY, ServerTls, checkMinimum,
  checkReservedNames, checkServerTls, primaryAndReplicas, secretVariables,
} from '..';
import { checkClientStores } from '../../backup';
import { Check } from '../../core';
import { HelperContainer, Probe, Volume } from '../../pod';
import type { Right } from '../../workload';
import { entryPoints } from '../../pod/config';
import { PANELS, alerts } from './alerts';
import { backupProgramsOfMembers, backupSpec, checkRecoveryTarget } from './backup';
import { bootstrapParameters, bootstrapSettings, checkBootstrapSettings } from './bootstrap-settings';
import { CONFIG_PATH, DATA_PATH, RUN_PATH, myCnf } from './config';
import { controllerSpec } from './controller';
import { INTERPRETER, MysqlImage, SHELL_MEMORY } from './image';
import { checkParameters } from './parameter-check';
import { RESERVED_NAMES, SYSTEM_USERS, passwordKeys } from './system-users';
import { ALLOCATOR_ENV, checkConnectionLimits, limitOverhead, tune } from './tuning';
import { MysqlVersion, RELEASES } from './version';
import { checkWithoutTls } from './without-tls';

/** MySQL with Group Replication, for automatic failover. */
export interface MysqlEngineProps {
  /** The MySQL version. A downgrade to an older series isn't possible, because its server can't read the data. */
  readonly version: MysqlVersion;

  /**
   * The container image.
   *
   * @default MysqlImage.official(version)
   */
  readonly image?: MysqlImage;

  /**
   * Server system variables for `my.cnf`: `{ max_connections: '200' }`. They override the values that are derived from the resources, such as
   * `innodb_buffer_pool_size`. A change triggers a rolling update.
   *
   * @default - memory, log sizes and parallelism are derived from the resources and the volume size
   * @see https://dev.mysql.com/doc/refman/8.4/en/server-system-variables.html
   */
  readonly parameters?: { [name: string]: string };

  /**
   * The TLS (SSL) certificates of the servers. Connections must use TLS, except those of `withoutTls`.
   *
   * @default ServerTls.selfSigned()
   */
  readonly tls?: ServerTls;

  /**
   * The users that may connect unencrypted, each with the reason: `{ blog: 'the app has no setting for TLS' }`. The
   * server then has `require_secure_transport=OFF`, and all other declared users have `REQUIRE SSL`.
   *
   * @default - every connection without TLS fails with error 3159
   * @see https://dev.mysql.com/doc/refman/8.4/en/using-encrypted-connections.html#mandatory-encrypted-connections
   */
  readonly withoutTls?: { [user: string]: string };

  /**
   * Whether table and database names are case-insensitive (`lower_case_table_names=1`). It can't be changed after the bootstrap.
   *
   * @default false
   * @see https://dev.mysql.com/doc/refman/8.4/en/identifier-case-sensitivity.html
   */
  readonly lowerCaseTableNames?: boolean;

  /**
   * The InnoDB page size (`innodb_page_size`): 4, 8, 16, 32 or 64 KiB. It can't be changed after the bootstrap.
   *
   * @default Size.kibibytes(16)
   * @see https://dev.mysql.com/doc/refman/8.4/en/innodb-parameters.html#sysvar_innodb_page_size
   */
  readonly innodbPageSize?: Size;

  /**
   * Whether the members get the sysctls `net.ipv4.tcp_keepalive_*`, so that the locks of a client on a lost node are freed within a minute instead
   * of two hours. The restricted Pod Security Standard allows them, but Kyverno's policy `restrict-sysctls` rejects them.
   *
   * @default true
   * @see https://kubernetes.io/docs/tasks/administer-cluster/sysctl-cluster/#safe-and-unsafe-sysctls
   */
  readonly tcpKeepalive?: boolean;
}

const PRODUCT = 'mysql';
const PORT = 3306;
/** The sidecar's port for the readiness probe and for metrics (probes.py). */
const SIDECAR_PORT = { name: 'actor', port: 8008 };
/** Time for the server to flush its buffer pool at shutdown. */
const STOP_SECONDS = 120;
/** With less, the server's own overhead leaves almost nothing for the buffer pool (tuning.ts). */
const MIN_MEMORY = Size.mebibytes(896);
/** For the socket, and the init file with the time zones. */
const RUN_SIZE = Size.mebibytes(4);
/** For mysqlsh, and the buffers of an upload. */
const ARCHIVER_MEMORY = Size.mebibytes(384);
/** The server has no settings for them. A connection ends after 25 s of silence. */
const KEEPALIVE = { 'net.ipv4.tcp_keepalive_time': '10', 'net.ipv4.tcp_keepalive_intvl': '5', 'net.ipv4.tcp_keepalive_probes': '3' };

/** @internal */
export class MysqlEngine extends BuiltInEngine<MysqlEngineProps> {
  public readonly product = PRODUCT;

  /** A group always replicates a write to a majority before it acknowledges it, so `AVAILABLE` can't be configured. */
  public override get durabilities(): Durability[] {
    return [Durability.ZERO_LOSS, Durability.BEST_EFFORT];
  }

  public override get sysctls(): { [name: string]: string } {
    return this.props.tcpKeepalive === false ? {} : KEEPALIVE;
  }

  protected specFor(scope: Construct, cluster: ClusterFacts): EngineSpec {
    this.check(new Check(scope), cluster);
    const passwords = cluster.passwords([...SYSTEM_USERS]);
    const { options: { image }, user } = this.image;
    const marker = `${cluster.name}-founded`;
    return {
      image,
      user,
      tools: { image, user, interpreter: INTERPRETER, memory: SHELL_MEMORY },
      command: [...INTERPRETER, `${CONFIG_PATH}/start.py`],
      // the home directory is read-only, and mysqlsh doesn't start without a folder for its log
      env: { DOMAIN: cluster.headlessHost, MYSQLSH_USER_CONFIG_HOME: '/tmp', ...ALLOCATOR_ENV, ...cluster.restoreFrom && { RESTORE: 'true' } },
      variables: secretVariables(passwords, passwordKeys(SYSTEM_USERS)),
      folder: {
        name: 'member',
        path: CONFIG_PATH,
        files: {
          'my.cnf': this.settings(cluster),
          'parameters.json': `${JSON.stringify(Object.keys(this.parameters).sort())}\n`,
          'members.json': membersOf(cluster),
          ...entryPoints('mysql/member', 'start', 'actor', 'member'),
          ...entryPoints('engine/member', 'switchover'),
          ...backupProgramsOfMembers(cluster),
        },
        // the sidecar reads it in each reconcile loop, so scaling restarts no member
        reloadable: ['members.json'],
      },
      files: this.tls.files,
      volumes: [{ name: 'run', path: RUN_PATH, volume: Volume.memory(RUN_SIZE) }],
      dataPath: DATA_PATH,
      ports: [{ name: PRODUCT, port: PORT, betweenMembers: true, forController: true }, SIDECAR_PORT],
      endpoints: primaryAndReplicas(PRODUCT),
      metrics: { port: SIDECAR_PORT.name, alerts: alerts(cluster.members), panels: PANELS },
      startup: Probe.tcp({ port: PORT, ...STARTS_WITHIN_A_DAY }),
      // TCP, because a busy node can take longer to start a client than the timeout. The threshold covers the restart after a clone
      liveness: Probe.tcp({ port: PORT, timeout: Duration.seconds(5), failureThreshold: 30 }),
      // a member that leaves the group loses its role label at once. This is the fallback, and it outlasts the restart of a frozen sidecar
      readiness: Probe.http('/', { port: SIDECAR_PORT.port, period: Duration.seconds(3), timeout: Duration.seconds(3), failureThreshold: 10 }),
      preStop: [...INTERPRETER, `${CONFIG_PATH}/switchover.py`, cluster.headlessHost, String(HELD_SECONDS)],
      terminationGrace: Duration.seconds(HELD_SECONDS + STOP_SECONDS),
      sidecars: [sidecar('actor', SHELL_MEMORY, passwords.name), ...cluster.backup ? [sidecar('archiver', ARCHIVER_MEMORY)] : []],
      rights: rights(cluster, marker, passwords.name),
      userSupport: { privileges: Object.values(DatabasePrivileges), connectionLimit: true },
      clientUri: 'mysql://{username}:{password}@{host}:{port}/{database}',
      clientJdbc: 'jdbc:mysql://{host}:{port}/{database}?sslMode=REQUIRED',
      ...this.tls.clientCaFile && { clientEntries: { 'ssl-mode': 'VERIFY_IDENTITY' } },
      reservedConfigMaps: [marker],
      exemptions: [{ checkov: 'CKV_K8S_35', reason: 'the programs in a member read passwords from environment variables' }],
      backup: (cluster.backup ?? cluster.restoreFrom) && backupSpec(passwords, marker, PRODUCT),
      controller: controllerSpec(cluster, marker, bootstrapSettings(this.props), this.parameters, this.withoutTls, this.props.version.series),
    };
  }

  private get image(): MysqlImage {
    return this.props.image ?? MysqlImage.official(this.props.version);
  }

  private get parameters(): { [name: string]: string } {
    return this.props.parameters ?? {};
  }

  private get tls(): ServerTls {
    return this.props.tls ?? ServerTls.selfSigned();
  }

  private get withoutTls(): string[] {
    return Object.keys(this.props.withoutTls ?? {}).sort();
  }

  private check(check: Check, cluster: ClusterFacts): void {
    const { version, image, tls, tcpKeepalive = true } = check.props('DatabaseEngine.mysql()', this.props, 'MysqlEngineProps');
    RELEASES.checkVersion(check, 'DatabaseEngine.mysql()', version);
    check.all(
      () => {
        if (image !== undefined) {
          check.instance('the image of MySQL', image, MysqlImage, 'MysqlImage.of() or MysqlImage.official()');
        }
        this.image._check(check, version);
      },
      () => checkServerTls(check, tls),
      () => check.boolean('tcpKeepalive', tcpKeepalive),
      () => checkWithoutTls(check, cluster, this.props.withoutTls),
      () => checkBootstrapSettings(check, this.props),
      () => checkClientStores(check, 'MySQL', cluster),
      () => checkReservedNames(check, cluster, RESERVED_NAMES),
      () => checkRecoveryTarget(check, cluster),
      () => this.checkSettings(check, cluster),
    );
  }

  private checkSettings(check: Check, cluster: ClusterFacts): void {
    const { memory, _capacity: { declared: storage } } = cluster;
    checkMinimum(check, 'resources.memory', memory, MIN_MEMORY, 'an idle MySQL server needs more than 512 MiB in addition to its buffer pool');
    check.map('parameters', this.parameters);
    const all = { ...tune(cluster, this.parameters), ...this.parameters };
    checkParameters(check, this.parameters, all, { series: this.props.version.series, memory, storage });
    checkConnectionLimits(check, [...cluster.accounts, ...cluster.users], all);
  }

  private settings(cluster: ClusterFacts): string {
    const all = { ...tune(cluster, this.parameters), ...this.parameters };
    const parameters = { ...limitOverhead(cluster.memory, all), ...all, ...bootstrapParameters(this.props) };
    return myCnf(parameters, this.tls.secret !== undefined, this.withoutTls.length === 0);
  }
}

/** Returns the container that runs the program of this name, which touches a file at least once a second. */
function sidecar(name: string, memory: Size, ...args: string[]): HelperContainer {
  const heartbeat = ['sh', '-c', `find /tmp/${name}-beat -newermt "10 seconds ago" | grep -q .`];
  // a busy node takes seconds to start an exec probe
  const timeout = Duration.seconds(10);
  return {
    name,
    command: [...INTERPRETER, `${CONFIG_PATH}/${name}.py`, ...args],
    resources: { memory },
    startup: Probe.exec(heartbeat, { period: Duration.seconds(1), timeout, failureThreshold: 120 }),
    // a frozen sidecar ignores SIGTERM, and has nothing to clean up
    liveness: Probe.exec(heartbeat, { period: Duration.seconds(5), timeout, failureThreshold: 3, terminationGrace: Duration.seconds(1) }),
  };
}

/** Returns JSON with the host name of each member. */
function membersOf({ memberNames, memberHosts }: ClusterFacts): string {
  return `${JSON.stringify(Object.fromEntries(memberNames.map((name, i) => [name, memberHosts[i]])), undefined, 2)}\n`;
}

function rights({ name, possibleMemberNames, backup, restoreFrom }: ClusterFacts, marker: string, systemSecret: string): Right[] {
  return [
    { resource: 'pods', verbs: ['list', 'watch'] },
    // independent of the number of members: a scaled-down primary moves its label to its successor
    { resource: 'pods', verbs: ['patch'], names: possibleMemberNames },
    // server-side apply creates the marker, so `create` can be limited to its name
    { resource: 'configmaps', verbs: ['get', 'watch', 'create', 'patch'], names: [marker] },
    // the results of archiving and of a restore
    ...backup ?? restoreFrom ? [{ resource: 'configmaps', verbs: ['patch'], names: [`${name}-backup-status`] }] : [],
    // the sidecar applies changed passwords
    { resource: 'secrets', verbs: ['get', 'watch'], names: [systemSecret] },
    // an empty member doesn't bootstrap beside the claim of a removed one
    { resource: 'persistentvolumeclaims', verbs: ['get'], names: possibleMemberNames.map((one) => `data-${one}`) },
    // a terminating member checks whether it was scaled down
    { apiGroup: 'apps', resource: 'statefulsets', verbs: ['get'], names: [name] },
  ];
}
