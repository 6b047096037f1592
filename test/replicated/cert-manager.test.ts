import { App, Chart } from 'cdk8s';
import { DatabaseEngine, MysqlVersion, PostgresVersion, ServerTls } from '../../lib';
import { aBroker, aChart, aDatabase, aKeyValueStore, aWebApp, filesOf, objectOf, objectsOf, rabbitmq, valkey } from '../given';
import { anOperatorDatabase } from './cloudnative-pg/given';

const tls = ServerTls.certManager('internal');
const postgresql = (given = tls) => DatabaseEngine.postgresql({ version: PostgresVersion.V17, tls: given });
const CA_FILE = '/etc/server-ca/orders-server-tls/ca.crt';
const CA_ALONE = [{ key: expect.stringMatching(/^(ca|with-orders-server-tls)\.crt$/), path: 'ca.crt' }];
const podOf = (chart: Chart) => objectOf(chart, 'Deployment', 'api').spec.template.spec;
const certificateOf = (chart: Chart, name = 'orders') => objectOf(chart, 'Certificate', `${name}-server-tls`);

describe.each(Object.entries({
  'PostgreSQL': (chart: Chart, members = 3) => aDatabase(chart, { engine: postgresql(), members }),
  'MySQL': (chart: Chart, members = 3) => aDatabase(chart, { engine: DatabaseEngine.mysql({ version: MysqlVersion.V9_7, tls }), members }),
  'RabbitMQ': (chart: Chart, members = 3) => aBroker(chart, undefined, { engine: rabbitmq({ tls }), members }, 'orders'),
  'Valkey': (chart: Chart, members = 3) => aKeyValueStore(chart, { engine: valkey({ tls }), members }, 'orders'),
  'CloudNativePG': (chart: Chart, members = 3) => anOperatorDatabase(chart, { engine: postgresql(), members }, 'orders'),
  'a custom engine': (chart: Chart, members = 3) => aBroker(chart, (cluster) => ({ files: cluster.resolveTls(tls).files }), { members }, 'orders'),
}))('%s with a certificate of cert-manager', (_, create) => {
  test('has each Service, and each host of the binding, in the certificate that its members use', () => {
    const chart = aChart();
    const cluster = create(chart);
    const services = objectsOf(chart).filter(({ kind, spec }) => kind === 'Service' && spec.clusterIP !== 'None');
    aWebApp(chart).connectTo(cluster);
    const hosts = JSON.stringify(objectOf(chart, 'ConfigMap', 'api-binding-orders').data).match(/[\w.-]+\.shop\.svc/g)!;
    const { dnsNames, issuerRef, secretName } = certificateOf(chart).spec;
    const isValid = (host: string) => dnsNames.includes(host) || dnsNames.includes(host.replace(/^[^.]+/, '*'));

    expect([...hosts, ...services.map(({ metadata }) => metadata.name)].filter((host) => !isValid(host))).toEqual([]);
    expect(issuerRef).toEqual({ name: 'internal', kind: 'ClusterIssuer', group: 'cert-manager.io' });
    expect(JSON.stringify(objectsOf(chart).find(({ kind }) => ['StatefulSet', 'Cluster'].includes(kind)))).toContain(`"${secretName}"`);
  });

  test('gives clients the CA under any name of the binding, and never the key', () => {
    const chart = aChart();
    const [cluster, app] = [create(chart), aWebApp(chart)];
    app.connectTo(cluster, { name: 'first', env: { SSL_CERT_FILE: 'ca-file' } });
    app.connectTo(cluster, { name: 'second' });
    const { volumes, containers: [{ env, volumeMounts }] } = podOf(chart);
    const sources = volumes.flatMap((volume: any) => volume.projected?.sources ?? volume).flatMap(({ secret }: any) => secret ?? []);
    const ofCas = sources.filter((one: any) => /server-tls|generated/.test(one.name ?? one.secretName));

    expect(ofCas.map(({ items }: any) => items)).toEqual([CA_ALONE, CA_ALONE, CA_ALONE]);
    expect(env).toContainEqual({ name: 'SSL_CERT_FILE', value: CA_FILE });
    expect(volumeMounts).toContainEqual({ name: 'ca-orders-server-tls', mountPath: '/etc/server-ca/orders-server-tls', readOnly: true });
  });

  test('keeps its certificate when it is scaled', () => {
    const [three, five] = [3, 5].map((members) => certificateOf(Chart.of(create(aChart(), members))).spec);

    expect(five).toEqual(three);
  });

  test('needs a namespace', () => {
    expect(() => create(new Chart(new App(), 'shop'))).toThrow(
      '[shop/orders] tls is ServerTls.certManager(), and the DNS names in a certificate need the namespace: set namespace of the chart');
  });
});

describe('a certificate of cert-manager', () => {
  test('is verified by the URLs and the variables of PostgreSQL\'s clients', () => {
    const chart = aChart();
    const env = { URL: 'uri', JDBC: 'jdbc', PGSSLMODE: 'sslmode', PGSSLROOTCERT: 'sslrootcert' };
    aWebApp(chart).connectTo(aDatabase(chart, { engine: postgresql() }), { env });
    const query = `?sslmode=verify-full&sslrootcert=${CA_FILE}`;
    const { strings } = JSON.parse(filesOf(chart, 'orders-controller', 'controller')['want.json']).secrets[1];

    expect(podOf(chart).containers[0].env).toEqual(expect.arrayContaining([
      { name: 'URL', valueFrom: { secretKeyRef: { name: 'orders-db-orders', key: 'verifying-uri' } } },
      { name: 'JDBC', value: `jdbc:postgresql://orders-primary.shop.svc:5432/orders${query}` },
      { name: 'PGSSLMODE', value: 'verify-full' },
      { name: 'PGSSLROOTCERT', value: CA_FILE },
    ]));
    expect(strings['verifying-uri']).toBe(`postgresql://orders:{password}@orders-primary.{namespace}.svc:5432/orders${query}`);
    // other readers of the Secret don't have the file
    expect(strings.uri).toMatch(/\?sslmode=require$/);
  });

  test('belongs to one cluster, also if two share an engine', () => {
    const [chart, engine] = [aChart(), postgresql()];
    ['one', 'two'].forEach((name) => aDatabase(chart, { engine }, name));

    expect(['one', 'two'].map((name) => certificateOf(chart, name).spec.commonName)).toEqual(['one-primary', 'two-primary']);
  });

  test('is reloaded by CloudNativePG, and kept with its Cluster', () => {
    const { metadata, spec } = certificateOf(Chart.of(anOperatorDatabase(aChart(), { engine: postgresql() }, 'orders')));

    expect(spec.secretTemplate).toEqual({ labels: { 'cnpg.io/reload': 'true' } });
    expect(metadata.annotations['argocd.argoproj.io/sync-options']).toContain('Prune=false');
  });

  test('isn\'t dropped by a custom engine that doesn\'t resolve it', () => {
    expect(() => aBroker(aChart(), () => ({ files: tls.files }))).toThrow('use cluster.resolveTls(tls).files');
  });

  test.each([
    [ServerTls.certManager('Our CA'), '[shop/orders] tls: issuer must '],
    [ServerTls.certManager('ca', { issuerKind: 'issuer' }), '[shop/orders] tls: issuerKind must '],
  ])('has a valid issuer: %#', (given, message) => {
    expect(() => aDatabase(aChart(), { engine: postgresql(given) })).toThrow(message);
  });
});
