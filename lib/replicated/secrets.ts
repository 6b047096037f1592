import type { Construct } from 'constructs';
import { serviceEntries } from '../pod/network';
import { GeneratedSecret, GeneratedSecrets, ProtectedSecret } from '../workload';
import { databaseOf, fillPlaceholders, uriKeyOf } from './client-uri';
import { Cluster, toolPodOptions } from './cluster';
import { addressOf } from './endpoint';
import type { Login } from './login';

interface ClientAddress {
  readonly product: string;
  readonly service: string;
  readonly port: number;
  /** A template like `EngineSpec.clientUri`. */
  readonly uri: string;
  /** A template like `EngineSpec.verifyingClientUri`. */
  readonly verifyingUri?: string;
}

/** Creates the Job that generates the Secrets of system users and clients, if there are any, and returns these Secrets. */
export function generateSecrets(scope: Construct, cluster: Cluster): ProtectedSecret[] {
  const { name, tools, programs, logins, systemSecret, systemPasswords: passwords, metadata: { partOf, labels } } = cluster;
  const { service, ports: [{ port }] } = addressOf(cluster);
  const { clientType: product = cluster.engine.product, clientUri, verifyingClientUri: verifyingUri } = cluster.spec;
  const address = { product, service, port, uri: clientUri!, verifyingUri };
  const secrets = [
    ...(cluster.isSystemSecretGenerated && passwords.length > 0 ? [{ name: systemSecret, type: 'Opaque', passwords, strings: {} }] : []),
    ...logins.filter(({ generated }) => generated).map((login) => loginSecret(address, login)),
  ];
  return secrets.length === 0 ? [] : new GeneratedSecrets(scope, 'Credentials', {
    name, tools, secrets, partOf, labels, programs, pod: toolPodOptions(cluster), resources: cluster.credentialsResources,
  }).secrets;
}

/** The Secret follows the Service Binding specification, so that other tools can project it too. */
export function loginSecret({ product, service, port, uri, verifyingUri }: ClientAddress, login: Login): GeneratedSecret {
  const { username, secretName } = login;
  const { database, ...number } = databaseOf(login, uri);
  // the Job inserts its own namespace, because a chart may have none
  const host = `${service}.{namespace}.svc`;
  const values = { username, host, port: String(port), database, ...number };
  return {
    name: secretName,
    type: `servicebinding.io/${product}`,
    passwords: ['password'],
    strings: {
      ...serviceEntries(product, host, port),
      username,
      ...(database === undefined ? {} : { database }),
      uri: fillPlaceholders(uri, values),
      ...verifyingUri && { [uriKeyOf({ verifies: true })]: fillPlaceholders(verifyingUri, values) },
    },
  };
}
