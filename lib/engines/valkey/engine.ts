import { Duration, Size } from 'cdk8s';
import type { Construct } from 'constructs';
import {
  BuiltInEngine, ClusterFacts, Durability, EndpointSpec, EnginePrograms, EngineSpec, ServerTls, checkMinimum, checkReservedNames, checkServerTls,
  AccountReach,
} from '..';
import { checkClientStores } from '../../backup';
import { Check } from '../../core';
import { entryPoints, scriptsIn } from '../../pod/config';
import { PANELS, alerts } from './alerts';
import { backupSpec, restoreSupport } from './backup';
import { Settings, checkSizes, memberConfig } from './config';
import { AGENT, CONFIG_PATH, SENTINEL, SERVER, containers, rights } from './containers';
import { ValkeyImage } from './image';
import { checkParameters } from './parameters';
import { RELEASES, ValkeyVersion } from './version';

/** The purpose of a Valkey store, which decides eviction and persistence. */
export enum ValkeyPurpose {
  /**
   * Job queues, sessions and locks. No key is evicted (`noeviction`), writes go to an append-only file, and a primary
   * that has lost its majority rejects writes after three seconds. It needs `storage`.
   */
  DATA = 'data',

  /** A cache. The least recently used keys are evicted (`allkeys-lru`), and the data is lost when all members stop. */
  CACHE = 'cache',
}

/** Props of Valkey with Sentinel. */
export interface ValkeyEngineProps {
  /** The Valkey version. */
  readonly version: ValkeyVersion;

  /** Whether keys are persisted or evicted. An app with a queue and a cache needs a store for each. */
  readonly purpose: ValkeyPurpose;

  /**
   * The container image.
   *
   * @default ValkeyImage.official(version)
   */
  readonly image?: ValkeyImage;

  /**
   * Settings of `valkey.conf`: `{ 'notify-keyspace-events': 'Ex' }`. They override the settings that are derived from
   * the resources. Most changes need no restart.
   *
   * @default - `maxmemory` is 45 % of the memory limit
   * @see https://valkey.io/topics/valkey.conf/
   */
  readonly parameters?: { [name: string]: string };

  /**
   * How long the primary may be unreachable before a failover (`down-after-milliseconds`): from 3 to 60 seconds. It
   * must be longer than the slowest command or script.
   *
   * @default Duration.seconds(4)
   * @see https://valkey.io/topics/sentinel/
   */
  readonly failoverAfter?: Duration;

  /**
   * The server certificate from a Secret. With it, clients (`rediss`), replicas and Sentinels can connect only with
   * TLS. Adding or removing it requires a restart of all members at once.
   *
   * @default - no TLS
   */
  readonly tls?: ServerTls;
}

const FACTORY = 'KeyValueEngine.valkey()';
const FAILOVER_AFTER = Duration.seconds(4);
/** An idle server needs about 10 MiB. */
const MIN_MEMORY = Size.mebibytes(64);
const SYSTEM_USERS = ['replication', 'sentinel', 'backup'];
const DATABASES = 16;

/** @internal */
export class ValkeyEngine extends BuiltInEngine<ValkeyEngineProps> {
  public readonly product = 'valkey';
  public override readonly membersReadReports = true;

  /** Replication is asynchronous, and no setting changes that. */
  public override get durabilities(): Durability[] {
    return [Durability.BEST_EFFORT];
  }

  /** The number of a database keeps no account out of the others. */
  public override reachOf(username: string, { accounts }: ClusterFacts): AccountReach {
    const { readOnly, keyPrefixes } = accounts.find((one) => one.username === username)!;
    const ofOthers = accounts.filter((one) => one.username !== username && !one.readOnly).flatMap((one) => one.keyPrefixes ?? []);
    const overlaps = keyPrefixes?.some((own) => ofOthers.some((other) => other.startsWith(own))) ?? true;
    return overlaps && !readOnly ? { harm: 'delete the keys of others, in any database: give it keyPrefixes of its own, or readOnly' } : {};
  }

  public override get isCache(): boolean {
    return this.props?.purpose === ValkeyPurpose.CACHE;
  }

  protected specFor(scope: Construct, cluster: ClusterFacts): EngineSpec {
    const settings = this.check(new Check(scope), cluster);
    const { options: { image }, user } = this.image;
    const { tls } = this.props;
    const secret = cluster.passwords(SYSTEM_USERS.map((name) => `${name}-password`));
    const config = memberConfig(cluster, settings, secret.name);
    const { revision, persistent, memory, startupParameters } = config;
    const databases = Number(startupParameters.databases ?? DATABASES);
    const restore = restoreSupport(cluster);
    return {
      image,
      user,
      ...containers(cluster, EnginePrograms.python(scope)),
      folder: {
        name: 'member',
        path: CONFIG_PATH,
        files: {
          'config.json': `${JSON.stringify(config, undefined, 2)}\n`,
          ...scriptsIn(`${__dirname}/programs/member`),
          ...entryPoints('valkey/member', 'agent'),
          ...restore.files,
        },
        reloadable: ['config.json'],
      },
      restartFor: JSON.stringify([persistent, startupParameters]),
      files: tls?.files,
      noSecrets: { systemSecret: 'the name of a Secret' },
      // Sentinel takes an accepted connection as a sign of life
      outsideMesh: true,
      endpoints: endpoints(cluster),
      // Sentinel blocks while it looks up a name
      memberServicePorts: [SERVER.name, SENTINEL.name, AGENT.name],
      metrics: { port: AGENT.name, alerts: alerts(cluster.members, settings.isCache), panels: PANELS },
      rights: [...rights(cluster, secret.name), ...restore.rights],
      clientType: 'redis',
      clientUri: `${tls ? 'rediss' : 'redis'}://{username}:{password}@{host}:{port}/{databaseNumber}`,
      clientCa: tls?.secret,
      clientEntries: { tls: String(settings.hasTls) },
      keyValueSupport: { databases, keyPrefixes: true, readOnly: true, withoutStorage: settings.isCache },
      backup: backupSpec(cluster, { image: this.image, secret, tls, databases }),
      controller: {
        recallsMembers: true,
        programs: { ...entryPoints('valkey/controller', 'engine'), ...restore.controllerPrograms },
        config: { revision, persistent, memory, restoreFrom: cluster.restoreFrom },
      },
    };
  }

  private get image(): ValkeyImage {
    return this.props.image ?? ValkeyImage.official(this.props.version);
  }

  private check(check: Check, cluster: ClusterFacts): Settings {
    const props = check.props(FACTORY, this.props, 'ValkeyEngineProps');
    const { version, purpose, image, tls, parameters = {}, failoverAfter = FAILOVER_AFTER } = props;
    const [isCache, hasTls] = [this.isCache, tls !== undefined];
    const [failoverSeconds] = check.all(
      () => check.seconds('failoverAfter', failoverAfter),
      () => {
        RELEASES.checkVersion(check, FACTORY, version);
        check.instance('the image of Valkey', image ?? this.image, ValkeyImage, 'ValkeyImage.of() or ValkeyImage.official()');
        this.image._check(check, version);
      },
      () => {
        check.given(`${FACTORY}: purpose`, purpose, 'use ValkeyPurpose.DATA for queues and sessions, or ValkeyPurpose.CACHE');
        check.oneOf('purpose', purpose, Object.values(ValkeyPurpose));
        check.that(isCache || cluster.hasClaims, 'storage is missing, and ValkeyPurpose.DATA keeps its data on volumes: '
          + 'give it a size: { size: Size.gibibytes(5) }, or use ValkeyPurpose.CACHE');
      },
      () => check.each(['backup', 'restoreFrom'] as const, (prop) => check.that(!isCache || cluster[prop] === undefined,
        `a cache keeps no files, so it doesn't support ${prop}: leave it out, or use ValkeyPurpose.DATA`)),
      () => checkServerTls(check, tls, 'Valkey'),
      () => checkMinimum(check, 'resources.memory', cluster.memory, MIN_MEMORY, 'less than half of it is for data, so raise it'),
      () => checkClientStores(check, 'Valkey', cluster),
      () => checkReservedNames(check, cluster, { product: 'Valkey', users: [AGENT.name, ...SYSTEM_USERS] }),
      () => checkDefaultAccount(check, cluster),
      () => checkParameters(check, parameters, isCache, hasTls),
    );
    const settings = { isCache, hasTls, failoverSeconds, parameters };
    check.all(() => check.integer('failoverAfter in seconds', failoverSeconds, 3, 60), () => checkSizes(check, cluster, settings));
    return settings;
  }
}

function checkDefaultAccount(check: Check, { accounts }: ClusterFacts): void {
  const account = accounts.find(({ username }) => username === 'default');
  check.each(['keyPrefixes', 'readOnly'] as const, (prop) => check.that(!account?.[prop],
    `the account 'default' has ${prop}, but Valkey replays its append-only file with the permissions of this user, `
    + 'and would drop writes: leave it out, or use another name'));
}

/** Sentinel refers its clients to the Service of a member. */
function endpoints({ name, memberServiceHosts }: ClusterFacts): EndpointSpec[] {
  const entries = {
    'sentinel.master': name,
    'sentinel.nodes': memberServiceHosts.map((host) => `${host}:${SENTINEL.port}`).join(','),
  };
  return [
    { suffix: 'primary', ports: [SERVER.name], roleLabels: { role: 'primary' } },
    { suffix: 'sentinel', ports: [SENTINEL.name], login: { memberPorts: [SERVER.name], entries } },
  ];
}
