import type { Construct } from 'constructs';
import { serviceEntries } from '../pod/network';
import { GeneratedSecret, GeneratedSecrets, ProtectedSecret } from '../workload';
import { databaseOf, fillPlaceholders, pathsOf, uriFor, uriKeyOf } from './client-uri';
import { Cluster, toolPodOptions } from './cluster';
import { addressOf } from './endpoint';
import type { Login } from './login';
import { POOLER_ROLE } from './pooler';

interface ClientAddress {
  readonly product: string;
  readonly service: string;
  readonly port: number;
  /** A template like `EngineSpec.clientUri`. */
  readonly uri: string;
  /** A template like `EngineSpec.verifyingClientUri`. */
  readonly verifyingUri?: string;
  /** The Service of the pooler. */
  readonly pooler?: string;
}

/** Creates the Job that generates the Secrets of system users and clients, if there are any, and returns these Secrets. */
export function generateSecrets(scope: Construct, cluster: Cluster): ProtectedSecret[] {
  const { name, tools, logins, pooler, systemSecret, systemPasswords: passwords, metadata: { partOf, labels } } = cluster;
  const { service, ports: [{ port }] } = addressOf(cluster);
  const { clientType: product = cluster.engine.product, clientUri, verifyingClientUri: verifyingUri } = cluster.spec;
  const address = { product, service, port, uri: clientUri!, verifyingUri, pooler: pooler?.name };
  const secrets = [
    ...(cluster.isSystemSecretGenerated && passwords.length > 0 ? [{ name: systemSecret, type: 'Opaque', passwords, strings: {} }] : []),
    ...logins.filter(({ generated }) => generated).map((login) => loginSecret(address, login)),
    ...(pooler === undefined ? [] : [{ name: pooler.name, type: 'Opaque', passwords: ['password'], strings: { username: POOLER_ROLE } }]),
  ];
  return secrets.length === 0 ? [] : new GeneratedSecrets(scope, 'Credentials', {
    name, tools, secrets, partOf, labels, pod: toolPodOptions(cluster), resources: cluster.credentialsResources,
  }).secrets;
}

/** The Secret follows the Service Binding specification, so that other tools can project it too. */
export function loginSecret({ product, service, port, uri, verifyingUri, pooler }: ClientAddress, login: Login): GeneratedSecret {
  const { username, secretName } = login;
  const { database, ...number } = databaseOf(login, uri);
  // the Job inserts its own namespace, because a chart may have none
  const hostOf = (name: string): string => `${name}.{namespace}.svc`;
  const urisOf = (name: string, isPooler: boolean): { [key: string]: string } => {
    const values = { username, host: hostOf(name), port: String(port), database, ...number };
    return {
      [uriKeyOf({ isPooler })]: fillPlaceholders(uriFor(login, uri), values),
      ...verifyingUri && { [uriKeyOf({ isPooler, verifies: true })]: fillPlaceholders(verifyingUri, values) },
    };
  };
  return {
    name: secretName,
    type: `servicebinding.io/${product}`,
    passwords: ['password'],
    uriPaths: pathsOf(login),
    strings: {
      ...serviceEntries(product, hostOf(service), port),
      username,
      ...(database === undefined ? {} : { database }),
      ...urisOf(service, false),
      ...pooler && urisOf(pooler, true),
    },
  };
}
