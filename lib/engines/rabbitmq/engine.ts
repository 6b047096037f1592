import { Duration, Size } from 'cdk8s';
import type { Construct } from 'constructs';
import {
  BuiltInEngine, ClusterFacts, Durability, EngineSpec, GeneratedCertificate, STARTS_WITHIN_A_DAY, ServerTls,
  AccountReach, checkMinimum, checkReservedNames, checkServerTls, checkedInterpreter,
} from '..';
import { FileSource, PodField, Variable, scriptsIn } from '../../pod/config';
import { checkClientStores } from '../../backup';
import { Check, quote } from '../../core';
import { AppProtocol, Probe, Volume } from '../../pod';
import { PANELS, alerts } from './alerts';
import { backupSpec } from './backup';
import { CONFIG_PATH, DATA_PATH, RUN_PATH, SECRET_PATH, distribution, rabbitmqConf, serverEnv } from './config';
import { controllerSpec } from './controller';
import { RabbitmqAccess, checkAccess, accessConfig } from './definitions/access';
import { exchangePlugins } from './definitions/exchange';
import { RemoteBrokers, pluginsOf } from './definitions/link';
import { DefinitionRef, RabbitmqRemoval, resolveRemovals } from './definitions/removal';
import { checkUndeclared } from './definitions/undeclared';
import { RabbitmqVirtualHost, checkFederation, checkVirtualHosts, declaredIn, linksOf, virtualHostConfig, withDefault } from './definitions/virtual-host';
import { deniedFeatures } from './deprecated-features';
import { RabbitmqImage } from './image';
import { checkManagementUi, managementUiPort } from './management-ui';
import { checkParameters } from './parameter-check';
import { quietLogins, serverSettings } from './parameters';
import { checkPlugins, enabledPlugins, isBundled } from './plugins';
import { BETWEEN_MEMBERS, DISTRIBUTION, MANAGEMENT, METRICS } from './ports';
import { Protocols, RabbitmqProtocol, checkProtocols, withImplied } from './protocol';
import { ADMINISTRATOR, RESERVED_ACCOUNTS } from './system-users';
import { tune } from './tuning';
import { RELEASES, RabbitmqVersion } from './version';
import { reachIn } from './definitions/reach';

const PRODUCT = 'rabbitmq';
/** How long a scaled-down member waits until the other members no longer need it. */
const HOLD_SECONDS = 420;
/** Time for the shutdown after that. The sum is the limit of Cluster Autoscaler (--max-graceful-termination-sec). */
const STOP_SECONDS = 180;
/** An idle server needs about 150 MiB, and a CLI tool, as in the preStop hook, another 100 MiB. */
const MIN_MEMORY = Size.mebibytes(512);
/** For the Raft logs and the free disk space limit (tuning.ts). */
const MIN_STORAGE = Size.gibibytes(1);

/** Props of a RabbitMQ cluster with quorum queues. */
export interface RabbitmqEngineProps {
  /** RabbitMQ version. A rolling upgrade goes from one release series to the next. Downgrades aren't supported. */
  readonly version: RabbitmqVersion;

  /**
   * Container image.
   *
   * @default RabbitmqImage.official(version)
   */
  readonly image?: RabbitmqImage;

  /**
   * Settings of `rabbitmq.conf`: `{ heartbeat: '30' }`. They override the settings that are derived from the resources. A change causes a rolling
   * restart. `deprecated_features.permit.<feature>` permits a deprecated feature, such as Celery's transient queues. Settings of plugins, such as
   * `mqtt.prefetch`, need their plugin.
   *
   * @default - memory, disk and connection limits are derived from the resources and the volume size
   * @see https://www.rabbitmq.com/docs/configure#config-items
   */
  readonly parameters?: { [name: string]: string };

  /**
   * Virtual hosts (vhosts) with their queues, exchanges, bindings and policies. Definitions that are no longer declared remain until they are listed
   * in `removed`.
   *
   * @default - only the empty virtual host `/`
   */
  readonly virtualHosts?: RabbitmqVirtualHost[];

  /**
   * Definitions to delete: `[RabbitmqRemoval.queue('shop', 'old')]`. A queue with messages remains until it is empty, and
   * `status` reports it. After the deletion, the entry is no longer needed.
   *
   * @default - nothing
   */
  readonly removed?: RabbitmqRemoval[];

  /**
   * Permissions, user tags and connection limits of accounts.
   *
   * @default - each account has all permissions in every declared virtual host, and no tags
   */
  readonly access?: RabbitmqAccess[];

  /**
   * The virtual host in the `uri` and in the binding of clients. An account without permissions in it gets the first of its own.
   *
   * @default - the first that is declared, or `/`
   */
  readonly virtualHost?: string;

  /**
   * The server certificate. With it, clients can connect only with TLS (`amqps`), on port 5671.
   *
   * @default - no TLS: clients connect to port 5672
   */
  readonly tls?: ServerTls;

  /**
   * Whether inter-node traffic uses TLS too, with the certificate of `tls`. Members with and without it can't communicate: scale the StatefulSet to 0
   * before you apply a change.
   *
   * @default false
   */
  readonly tlsBetweenMembers?: boolean;

  /**
   * Client protocols in addition to AMQP: streams, MQTT, STOMP. Apps find each port in the binding file `<protocol>-port`. A change causes a
   * rolling restart.
   *
   * @default - only AMQP
   */
  readonly protocols?: RabbitmqProtocol[];

  /**
   * Additional plugins of the image (`enabled_plugins`): `['rabbitmq_event_exchange']`. The plugin of a protocol also opens its port. A change causes
   * a rolling restart.
   *
   * @default - the plugins that the protocols and definitions need
   * @see https://www.rabbitmq.com/docs/plugins
   */
  readonly plugins?: string[];

  /**
   * Whether to create the Service `<name>-management` for the management UI and HTTP API, with port 15672, or 15671 with `tls`. The NetworkPolicy
   * blocks it until an `Exposure` or a client uses `broker.additionalEndpoint('management')`. Accounts with a tag can log in.
   *
   * @default false
   */
  readonly managementPage?: boolean;

  /**
   * Whether to enable the federation plugin. It is required if this broker is the upstream of another broker's exchanges. A change causes a rolling
   * restart.
   *
   * @default - enabled if the broker has upstreams
   */
  readonly federation?: boolean;
}

/** @internal */
export class RabbitmqEngine extends BuiltInEngine<RabbitmqEngineProps> {
  public readonly product = PRODUCT;
  public override readonly controllerHook = { program: 'hibernation.py', timeout: Duration.seconds(HOLD_SECONDS) };

  /** A majority of a quorum queue's members has a message on its disk before it is confirmed, and no setting changes that. */
  public override get durabilities(): Durability[] {
    return [Durability.ZERO_LOSS, Durability.BEST_EFFORT];
  }

  protected specFor(scope: Construct, cluster: ClusterFacts): EngineSpec {
    const check = new Check(scope);
    this.check(check, cluster);
    const accounts = accessConfig(this.access, accountsOf(cluster), this.virtualHosts.map(({ name }) => name));
    checkUndeclared(scope, this.virtualHosts, accounts);
    const { options: { image }, user } = this.image;
    const secret = cluster.passwords([ADMINISTRATOR, 'cookie']);
    const { protocols, protocols: { ports: [client, ...others] } } = this;
    const management = managementUiPort(this.tls !== undefined);
    // the CAs by which the administrator's password reaches only members
    const authority = this.tls && new GeneratedCertificate(scope, cluster.name, this.tls._declared).authorityFiles;
    const brokers = new RemoteBrokers(check, scope);
    const links = linksOf(check, this.virtualHosts, brokers);
    const removed = this.removals(check, cluster);
    const plugins = this.plugins([...links.flat().map(({ component }) => component), ...removed.map(({ kind }) => kind)]);
    const { version, parameters = {} } = this.props;
    // an image with another tag may have an earlier release of the series
    const logs = image.includes(`:${version.version}`) ? quietLogins(version) : {};
    const settings = serverSettings({ ...tune(cluster), ...logs }, parameters, version);
    const allPlugins = [...protocols.plugins, ...plugins];
    const usesBackups = (cluster.backup ?? cluster.restoreFrom) !== undefined;
    if (cluster.ipv6Only) {
      cluster.fail('the members of RabbitMQ connect to each other by IPv4, and the cluster has only IPv6 (ipFamilies): use a dual-stack cluster');
    }
    const erlang = distribution(this.props.tlsBetweenMembers ?? false);
    return {
      image,
      user,
      command: [...checkedInterpreter('bash'), `${CONFIG_PATH}/start.sh`],
      env: { ...serverEnv(cluster.headlessHost), ...erlang.env },
      variables: {
        POD_NAME: Variable.podField(PodField.NAME),
        POD_UID: Variable.podField(PodField.UID),
        COOKIE: Variable.secret(secret, 'cookie'),
        ADMINISTRATOR_PASSWORD: Variable.secret(secret, ADMINISTRATOR),
        RABBITMQ_DEFAULT_PASS: Variable.secret(secret, ADMINISTRATOR),
      },
      folder: {
        name: 'member',
        path: CONFIG_PATH,
        files: {
          'rabbitmq.conf': rabbitmqConf(cluster.name, settings, { ...protocols.settings(this.virtualHost), ...management.settings }),
          'enabled_plugins': enabledPlugins(allPlugins),
          'members': `${cluster.members}\n`,
          ...erlang.files,
          ...scriptsIn(`${__dirname}/programs/member`),
        },
        // the scripts read the number of members each time they need it
        reloadable: ['members'],
      },
      files: { ...this.tls?.files, ...authority, [SECRET_PATH]: FileSource.secretFolder(secret) },
      volumes: [{ name: 'run', path: RUN_PATH, volume: Volume.memory(Size.mebibytes(1)) }],
      dataPath: DATA_PATH,
      ports: [
        client,
        ...others,
        // for the controller, and for members that poll its commands, unless they have TLS
        { name: 'management', port: MANAGEMENT, forController: true, betweenMembers: true, appProtocol: AppProtocol.HTTP },
        ...management.ports,
        { name: 'metrics', port: METRICS },
        ...BETWEEN_MEMBERS,
      ],
      endpoints: [
        { suffix: 'client', ports: protocols.ports.map(({ name }) => name) },
        ...this.props.managementPage ? [{ suffix: 'management', ports: [management.name] }] : [],
      ],
      metrics: { port: 'metrics', alerts: alerts(cluster.members), panels: PANELS },
      // the port is open before there is a quorum
      // a starting member takes an open port of another member as proof that it has data
      outsideMesh: true,
      startup: Probe.tcp({ port: DISTRIBUTION, ...STARTS_WITHIN_A_DAY }),
      liveness: Probe.tcp({ port: DISTRIBUTION, period: Duration.seconds(10), timeout: Duration.seconds(5), failureThreshold: 6 }),
      // closed while it starts, and while it is drained
      readiness: Probe.tcp({ port: client.port, period: Duration.seconds(2), timeout: Duration.seconds(2) }),
      preStop: ['bash', `${CONFIG_PATH}/stop.sh`, String(HOLD_SECONDS)],
      terminationGrace: Duration.seconds(HOLD_SECONDS + STOP_SECONDS),
      clientUri: `${client.name}://{username}:{password}@{host}:{port}/${encodeURIComponent(this.virtualHost)}`,
      clientCa: this.tls?.secret,
      clientEntries: {
        'virtual-host': this.virtualHost,
        'addresses': cluster.memberHosts.map((host) => `${host}:${client.port}`).join(','),
        ...protocols.entries,
      },
      exemptions: [{ checkov: 'CKV_K8S_35', reason: 'the server and the programs of members read passwords from environment variables' }],
      connections: brokers.connections,
      backup: usesBackups ? backupSpec(cluster, { image: this.image, plugins: allPlugins, secret, authority }) : undefined,
      controller: controllerSpec({
        accounts,
        virtualHosts: this.virtualHosts.map((virtualHost, i) => ({ ...virtualHostConfig(virtualHost), links: links[i] })),
        removed,
        plugins,
        deniedFeatures: deniedFeatures(parameters, version),
        ...usesBackups && { usesBackups },
      }, authority !== undefined),
    };
  }

  public override reachOf(username: string, cluster: ClusterFacts): AccountReach {
    const names = this.virtualHosts.map(({ name }) => name);
    return reachIn(accessConfig(this.access, accountsOf(cluster), names), username, this.virtualHost, names);
  }

  private get image(): RabbitmqImage {
    return this.props.image ?? RabbitmqImage.official(this.props.version);
  }

  private get tls(): ServerTls | undefined {
    return this.props.tls;
  }

  private get protocols(): Protocols {
    return new Protocols(withImplied(this.props.protocols ?? [], this.props.plugins ?? []), this.tls !== undefined);
  }

  private get virtualHosts(): RabbitmqVirtualHost[] {
    return withDefault(this.props.virtualHosts ?? []);
  }

  private get access(): RabbitmqAccess[] {
    return this.props.access ?? [];
  }

  /** The virtual host of clients. */
  private get virtualHost(): string {
    return this.props.virtualHost ?? this.props.virtualHosts?.[0]?.name ?? '/';
  }

  private removals(check: Check, cluster: ClusterFacts): DefinitionRef[] {
    const accounts = [...accountsOf(cluster), ...RESERVED_ACCOUNTS].map((name): DefinitionRef => ({ kind: 'account', name }));
    return resolveRemovals(check, this.props.removed ?? [], [...this.virtualHosts.flatMap(declaredIn), ...accounts]);
  }

  /** Returns the user's plugins, and those that the exchanges and these kinds of links need. */
  private plugins(kinds: string[]): string[] {
    const { version, federation, plugins = [] } = this.props;
    const forExchanges = this.virtualHosts.flatMap(({ exchanges = [] }) => exchanges).flatMap((exchange) => exchangePlugins(exchange, version));
    return [...new Set([...plugins, ...forExchanges, ...pluginsOf(federation ? [...kinds, 'upstream'] : kinds)])].sort();
  }

  private check(check: Check, cluster: ClusterFacts): void {
    const { version, image, tls, tlsBetweenMembers = false, parameters = {} } = check.props('BrokerEngine.rabbitmq()', this.props, 'RabbitmqEngineProps');
    RELEASES.checkVersion(check, 'BrokerEngine.rabbitmq()', version);
    if (image !== undefined) {
      check.instance('the image of RabbitMQ', image, RabbitmqImage, 'RabbitmqImage.of() or RabbitmqImage.official()');
    }
    let plugins: string[] | undefined;
    check.all(
      () => this.image._check(check, version),
      () => checkServerTls(check, tls, 'RabbitMQ'),
      () => check.boolean('tlsBetweenMembers', tlsBetweenMembers),
      () => check.that(tlsBetweenMembers !== true || tls !== undefined, 'tlsBetweenMembers is true, but there is no certificate: set tls too'),
      () => checkMinimum(check, 'resources.memory', cluster.memory, MIN_MEMORY, 'an idle member needs a third of that, and publishers are blocked at 60 %'),
      () => checkMinimum(check, 'storage.size', cluster.storage, MIN_STORAGE, 'a fifth of it is kept free, and the write-ahead log needs space too'),
      () => checkClientStores(check, 'RabbitMQ', cluster),
      () => checkReservedNames(check, cluster, { product: 'RabbitMQ', databases: [], users: RESERVED_ACCOUNTS }),
      () => {
        this.checkDefinitions(check, cluster);
        plugins = [...this.protocols.plugins, ...this.props.plugins ?? []];
      },
      () => checkParameters(check, parameters, { version, plugins }, cluster),
    );
  }

  private checkDefinitions(check: Check, cluster: ClusterFacts): void {
    const { version, plugins = [] } = this.props;
    checkPlugins(check, plugins, this.image._isOfficial);
    const server = { version, hasCustomPlugins: !plugins.every(isBundled), isZeroLoss: cluster.durability === Durability.ZERO_LOSS };
    checkVirtualHosts(check, this.props.virtualHosts ?? [], server);
    const names = this.virtualHosts.map(({ name }) => name);
    checkAccess(check, this.access, accountsOf(cluster), names);
    check.that(names.includes(this.virtualHost), `virtualHost is ${quote(this.virtualHost)}, which isn't declared: use one of ${names.join(', ')}`);
    checkFederation(check, this.props.federation, this.virtualHosts);
    checkManagementUi(check, this.props.managementPage, this.access);
    checkProtocols(check, this.props.protocols ?? [], plugins, this.virtualHost);
  }
}

function accountsOf({ accounts }: ClusterFacts): string[] {
  return accounts.map(({ username }) => username);
}
