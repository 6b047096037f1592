import { Chart } from 'cdk8s';
import {
  AppProtocol, AppSecret, BackendTls, Credentials, Expose, FileSource, IngressController, PatternDefaults, Tls,
} from '../../../lib';
import { aChart, aDatabase, aWebApp, objectOf, objectsOf } from '../../given';
import { anOperatorDatabase } from '../../replicated/cloudnative-pg/given';

const external = (keys: string[]) =>
  AppSecret.external('from-vault', { store: 'vault', keys: Object.fromEntries(keys.map((key) => [key, { key }])) });
const ingress = { host: 'shop.example.com', controller: IngressController.traefik(), tls: Tls.fromController() };
const databases = (secret: AppSecret) => [{ name: 'orders', credentials: Credentials.fromAppSecret(secret) }];
const [LOGIN, PULL] = [['username', 'password'], ['.dockerconfigjson']];
const SYSTEM = ['superuser', 'replication', 'rewind', 'restapi'].map((user) => `${user}-password`);

describe('an AppSecret in place of a name', () => {
  test.each<[string, string[], string | undefined, (chart: Chart, secret: AppSecret) => unknown]>([
    ['credentials', LOGIN, undefined, (chart, secret) => aDatabase(chart, { databases: databases(secret) })],
    ['CloudNativePG', LOGIN, undefined, (chart, secret) => anOperatorDatabase(chart, { databases: databases(secret) })],
    ['systemCredentials', SYSTEM, undefined,
      (chart, secret) => aDatabase(chart, { systemCredentials: Credentials.fromAppSecret(secret) })],
    ['tls', ['tls.crt', 'tls.key'], 'kubernetes.io/tls',
      (chart, secret) => aWebApp(chart, { expose: Expose.ingress({ ...ingress, tls: Tls.fromAppSecret(secret) }) })],
    ['backendTls', ['ca.crt'], undefined, (chart, secret) => aWebApp(chart, {
      service: { appProtocol: AppProtocol.HTTPS },
      expose: Expose.ingress({ ...ingress, backendTls: BackendTls.fromAppSecret(secret, 'api') }),
    })],
    ['imagePull, also as a file', PULL, 'kubernetes.io/dockerconfigjson', (chart, secret) =>
      aWebApp(chart, { files: { '/docker': FileSource.secretFolder(secret) }, imagePull: { appSecrets: [secret] } })],
    ['imagePull of a scope', PULL, 'kubernetes.io/dockerconfigjson', (chart, secret) => {
      PatternDefaults.of(chart).set({ imagePull: { appSecrets: [secret] } });
      return [aDatabase(chart), aWebApp(chart)];
    }],
  ])('is used and created once for %s', (_, keys, type, use) => {
    const chart = aChart();
    use(chart, external(keys));

    expect(objectOf(chart, 'ExternalSecret', 'from-vault').spec.target.template?.type).toBe(type);
    expect(JSON.stringify(objectsOf(chart).filter(({ kind }) => kind !== 'ExternalSecret'))).toContain('from-vault');
  });

  test('must have the keys of its use', () => {
    expect(() => aDatabase(aChart(), { databases: databases(external(['password'])) })).toThrow('lacks username');
    expect(() => aDatabase(aChart(), { systemCredentials: Credentials.fromAppSecret(external(SYSTEM.slice(1))) }))
      .toThrow('lacks superuser-password');
  });
});
