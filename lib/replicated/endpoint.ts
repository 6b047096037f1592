import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { Labels, exemptionAnnotations } from '../core';
import type { EndpointSpec, EngineSpec, MemberPort } from '../engines';
import { Connection, NetworkPolicy, serviceEntries } from '../pod/network';
import { emitPodService, serviceHost } from '../workload';
import { fillPlaceholders } from './client-uri';
import type { Cluster } from './cluster';
import { Login, inObjectName } from './login';

/** The Service that clients connect to, and its pods. */
interface ClientService extends Pick<EngineSpec, 'clientEntries' | 'clientJdbc' | 'clientCa'> {
  /** The name of the cluster. */
  readonly name: string;
  readonly product: string;
  readonly labels: Labels;
  readonly networkPolicy: NetworkPolicy;
  readonly service: string;
  readonly ports: number[];
  /** Whether the `uri` in the Secrets has the host of another Service. */
  readonly withoutUri?: boolean;
}

const LABELLED_AT_RUN_TIME = { kubeScore: 'service-targets-pod', reason: 'the engine labels the pods with their roles when they run' };

/** Returns the name of the Service of an endpoint, and its ports. Defaults to the endpoint of clients. */
export function addressOf({ name, spec }: Cluster, { suffix, ports } = spec.endpoints[0]): { service: string; ports: MemberPort[] } {
  return { service: `${name}-${suffix}`, ports: ports.map((portName) => spec.ports.find((port) => port.name === portName)!) };
}

/** Creates the Service of an endpoint. */
export function emitEndpoint(scope: Construct, cluster: Cluster, endpoint: EndpointSpec): ApiObject {
  const { labels } = cluster;
  const { suffix, roleLabels = {} } = endpoint;
  const { service, ports } = addressOf(cluster, endpoint);
  const annotations = Object.keys(roleLabels).length > 0 ? exemptionAnnotations([LABELLED_AT_RUN_TIME]) : undefined;
  const served = ports.map(({ name, port, appProtocol }) => ({ name, target: name, port, appProtocol }));
  return emitPodService(scope, { id: `Service-${suffix}`, name: service, labels, annotations }, served, { selector: { ...labels.selector, ...roleLabels } });
}

/** Returns the connection of clients. `login`: none if the engine has no authentication. `legacyFolder`: the binding folder of the first release. */
export function clientConnection(scope: Construct, cluster: Cluster, networkPolicy: NetworkPolicy, login?: Login, legacyFolder?: string): Connection {
  const { name, engine: { product }, labels, spec: { clientEntries, clientJdbc, clientCa } } = cluster;
  const { service, ports } = addressOf(cluster);
  const server = { name, product, labels, networkPolicy, service, ports: ports.map(({ port }) => port), clientEntries, clientJdbc, clientCa };
  return loginConnection(scope, server, login, legacyFolder);
}

/** Like `clientConnection`, for any pods. */
export function loginConnection(scope: Construct, server: ClientService, login?: Login, legacyFolder?: string): Connection {
  const { name, product, labels, networkPolicy, service, ports, clientEntries, clientJdbc, clientCa, withoutUri } = server;
  const [host, port, database] = [serviceHost(scope, service), ports[0], login?.database];
  const suffix = login && inObjectName(login.name);
  return Connection._toPods({
    scope,
    // independent of all other logins, so that adding a login moves no binding folder
    name: suffix === undefined || suffix === name ? name : `${name}-${suffix}`,
    selector: labels.selector,
    ports: ports.map((one) => ({ port: one })),
    networkPolicy,
    facts: {
      legacyFolder,
      entries: {
        ...serviceEntries(product, host, port),
        ...(database === undefined ? {} : { database }),
        ...(clientJdbc === undefined ? {} : { jdbc: fillPlaceholders(clientJdbc, { host, port: String(port), database }) }),
        ...clientEntries,
      },
      secret: login && { name: login.secretName, generated: login.generated, withoutUri },
      caSecret: clientCa?.name,
    },
  });
}
