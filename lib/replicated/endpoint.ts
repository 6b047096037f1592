import { Chart } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { POD_NAME_LABEL } from '../analysis/objects';
import { Labels, exemptionAnnotations } from '../core';
import { BuiltInEngine, EndpointSpec, EngineSpec, GENERATED_CERTIFICATE, MemberPort, REQUESTED_CERTIFICATE } from '../engines';
import { Connection, NetworkPolicy, serviceEntries } from '../pod/network';
import { emitPodService, memberNames, serviceHost } from '../workload';
import { databaseOf, fillPlaceholders, uriFor, uriKeyOf } from './client-uri';
import type { Cluster } from './cluster';
import { Login, inObjectName } from './login';

/** The Service that clients connect to, and its pods. */
export interface ClientService extends Pick<EngineSpec, 'clientEntries' | 'clientJdbc' | 'clientCa' | 'clientUri' | 'verifyingClientUri'> {
  /** The name of the cluster. */
  readonly name: string;
  readonly product: string;
  readonly labels: Labels;
  readonly networkPolicy: NetworkPolicy;
  readonly service: string;
  readonly ports: number[];
  /** The container port behind the first of `ports`, if the Service is in the manifests. */
  readonly servedPort?: MemberPort;
  /** See `Backend`. */
  readonly isUnencrypted?: boolean;
  /** Whether the `uri` in the Secrets has the host of another Service. */
  readonly withoutUri?: boolean;
  readonly isPooler?: boolean;
  readonly poolsTransactions?: boolean;
  /** Whether it refers clients to single members. */
  readonly refersToMembers?: boolean;
  /** See `BindingContent`. */
  readonly failsOver?: boolean;
  /** See `ProxiedService`. */
  readonly isCache?: boolean;
  /** See `ProxiedService`. */
  readonly withoutAffinity?: () => string;
  /** The `sslmode` of PostgreSQL for clients that can't verify the server. */
  readonly sslmode?: string;
  /** The end of the binding's name, for an additional endpoint. */
  readonly suffix?: string;
}

const LABELLED_AT_RUN_TIME = { kubeScore: 'service-targets-pod', reason: 'the engine labels the pods with their roles when they run' };
const LABELLED_BY_KUBERNETES = { kubeScore: 'service-targets-pod', reason: 'the StatefulSet labels each pod with its name' };

/** Returns the name of the Service of an endpoint, and its ports. Defaults to the endpoint of clients. */
export function addressOf({ name, spec }: Cluster, { suffix, ports } = spec.endpoints[0]): { service: string; ports: MemberPort[] } {
  return { service: `${name}-${suffix}`, ports: portsCalled(spec, ports) };
}

function portsCalled(spec: EngineSpec, names: string[]): MemberPort[] {
  return names.map((name) => spec.ports.find((port) => port.name === name)!);
}

function servedPorts(ports: MemberPort[]) {
  return ports.map(({ name, port, appProtocol }) => ({ name, target: name, port, appProtocol }));
}

/** Creates the Service of an endpoint. */
export function emitEndpoint(scope: Construct, cluster: Cluster, endpoint: EndpointSpec): ApiObject {
  const { labels } = cluster;
  const { suffix, roleLabels = {} } = endpoint;
  const { service, ports } = addressOf(cluster, endpoint);
  const annotations = Object.keys(roleLabels).length > 0 ? exemptionAnnotations([LABELLED_AT_RUN_TIME]) : undefined;
  const served = servedPorts(ports);
  return emitPodService(scope, { id: `Service-${suffix}`, name: service, labels, annotations }, served, { selector: { ...labels.selector, ...roleLabels } });
}

/** Creates a Service for each member, if the engine needs them. */
export function emitMemberServices(scope: Construct, { name: cluster, members, labels, spec }: Cluster): void {
  if (spec.memberServicePorts !== undefined) {
    const served = servedPorts(portsCalled(spec, spec.memberServicePorts));
    const annotations = exemptionAnnotations([LABELLED_BY_KUBERNETES]);
    memberNames(cluster, members).forEach((name, ordinal) =>
      emitPodService(scope, { id: `Service-${ordinal}`, name, labels, annotations }, served,
        { selector: { ...labels.selector, [POD_NAME_LABEL]: name }, publishNotReadyAddresses: true }));
  }
}

/** Returns the connection of clients. `login`: none if the engine has no authentication. `aliasFolder`: a second folder of the binding. */
export function clientConnection(scope: Construct, cluster: Cluster, networkPolicy: NetworkPolicy, login?: Login, aliasFolder?: string): Connection {
  return loginConnection(scope, serviceOf(cluster, networkPolicy, cluster.spec.endpoints[0]), login, aliasFolder);
}

/** Returns the connection to an additional endpoint that has a `login`. */
export function additionalConnection(
  scope: Construct, cluster: Cluster, networkPolicy: NetworkPolicy, endpoint: EndpointSpec, login: Login,
): Connection {
  const server = serviceOf(cluster, networkPolicy, endpoint);
  const { memberPorts = [], entries } = endpoint.login!;
  const ports = [...new Set([...server.ports, ...portsCalled(cluster.spec, memberPorts).map(({ port }) => port)])];
  const clientEntries = { ...server.clientEntries, ...entries };
  const refersToMembers = memberPorts.length > 0;
  return loginConnection(scope, { ...server, ports, clientEntries, refersToMembers, withoutUri: true, suffix: endpoint.suffix }, login);
}

/** Returns the Service of an endpoint, as clients see it. */
export function serviceOf(cluster: Cluster, networkPolicy: NetworkPolicy, endpoint: EndpointSpec): ClientService {
  const { name, engine, labels, spec: { clientType: product = engine.product, ...spec } } = cluster;
  const { clientEntries, clientJdbc, clientCa, clientUri, verifyingClientUri } = spec;
  const { service, ports } = addressOf(cluster, endpoint);
  const numbers = ports.map(({ port }) => port);
  const sslmode = engine instanceof BuiltInEngine && product === 'postgresql' ? /sslmode=(\w+)/.exec(clientUri!)?.[1] ?? 'disable' : undefined;
  return {
    name, product, labels, networkPolicy, service, ports: numbers, clientEntries, clientJdbc, clientCa, clientUri, verifyingClientUri, sslmode,
    servedPort: ports[0],
    // MySQL always requires TLS, except of users that have a reason in `withoutTls`
    isUnencrypted: engine instanceof BuiltInEngine && engine.props.tls === undefined && product !== 'mysql',
    isCache: engine instanceof BuiltInEngine && engine.isCache,
    // the protocols of brokers have heartbeats
    failsOver: cluster.members > 1 && labels.all['app.kubernetes.io/component'] !== 'broker',
  };
}

/** Like `clientConnection`, for any pods. */
export function loginConnection(scope: Construct, server: ClientService, login?: Login, aliasFolder?: string): Connection {
  const { name, product, labels, networkPolicy, service, ports, clientEntries, clientJdbc, clientCa, withoutUri, sslmode } = server;
  const [host, port, database] = [serviceHost(scope, service), ports[0], login && databaseOf(login, server.clientUri).database];
  const suffix = login && inObjectName(login.name);
  // independent of all other logins, so that adding a login moves no binding folder
  const binding = suffix === undefined || suffix === name ? name : `${name}-${suffix}`;
  const uriKey = uriKeyOf({ verifies: login?.generated && server.verifyingClientUri !== undefined, isPooler: server.isPooler });
  const isImplied = sslmode !== undefined && clientEntries?.sslmode === undefined;
  const { withoutAffinity, isCache } = server;
  const proxied = { host, service, ports, namespace: Chart.of(scope).namespace, withoutAffinity, isCache };
  const uri = login && !withoutUri ? server.verifyingClientUri ?? server.clientUri : undefined;
  const { authority, declared } = GENERATED_CERTIFICATE.get(scope) ?? {};
  // a fixed template can't get a CA that arrives without a change of props
  const isOptedIn = sslmode === undefined && declared === undefined;
  const served = server.refersToMembers ? undefined : server.servedPort;
  return Connection._toPods({
    scope,
    served: served && {
      scope, labels, service, networkPolicy, servicePort: port, port: { name: served.name, port },
      isUnencrypted: server.isUnencrypted,
    },
    name: server.suffix === undefined ? binding : `${binding}-${server.suffix}`,
    selector: labels.selector,
    ports: ports.map((one) => ({ port: one })),
    networkPolicy,
    facts: {
      aliasFolder,
      server: scope,
      proxied: server.refersToMembers ? undefined : proxied,
      failsOver: server.failsOver,
      uriTemplate: uri && fillPlaceholders(uriFor(login!, uri), { host, port: String(port), ...databaseOf(login!, uri) }),
      isPooled: server.isPooler,
      harm: login?.harm && `the account '${login.username}', which can ${login.harm}`,
      keyPrefixes: login?.keyPrefixes,
      requiredUsername: product === 'redis' && login?.username !== 'default' ? login?.username : undefined,
      poolsTransactions: server.poolsTransactions,
      impliedEntries: isImplied ? ['sslmode'] : [],
      entries: {
        ...serviceEntries(product, host, port),
        ...(database === undefined ? {} : { database }),
        ...(clientJdbc === undefined ? {} : { jdbc: fillPlaceholders(clientJdbc, { host, port: String(port), database }) }),
        ...isImplied && { sslmode },
        ...clientEntries,
        ...login?.virtualHosts && { 'virtual-host': login.virtualHosts[0] },
      },
      secret: login && { name: login.secretName, generated: login.generated, withoutUri, uriKey },
      caSecret: clientCa?.name,
      mountedCa: REQUESTED_CERTIFICATE.get(scope)?.name ?? (isOptedIn ? authority?.secret : undefined),
      authority,
    },
  });
}
