import {
  Connection, EgressByName, Expose, IngressController, Peer, StatelessWebApp, StatelessWebAppProps, Tls,
} from '../../lib';
import { aLenientChart, aWebApp, objectsOf, warningsOf } from '../given';

const RDS = 'orders.abc.eu-central-1.rds.amazonaws.com';

function blocked(props: Partial<StatelessWebAppProps>, change = (_: StatelessWebApp) => {}): string[] {
  const api = aWebApp(aLenientChart(), props);
  change(api);
  return warningsOf(() => objectsOf(api)).filter((line) => line.includes('blocked-address'));
}

describe('an address that the NetworkPolicy blocks', () => {
  test.each<[string, Partial<StatelessWebAppProps>]>([
    [RDS, { env: { DB_HOST: RDS } }],
    [`${RDS}:5433`, { env: { PGHOST: RDS, PGPORT: '5433' } }],
    [`${RDS}:5432`, { env: { SPRING_DATASOURCE_URL: `jdbc:postgresql://${RDS}/orders` } }],
    ['collector.observability.svc:4318', { env: { OTEL_ENDPOINT: 'http://collector.observability.svc:4318' } }],
    ['collector.observability:4317', { env: { OTEL_ENDPOINT: 'collector.observability:4317' } }],
    ['api.stripe.com:443', { env: { STRIPE_BASE_URL: 'https://api.stripe.com/v1' } }],
    [RDS, { env: { EXTERNAL_DB_HOST: RDS } }],
    [`${RDS}:5432`, { env: { ASSET_STORE: `postgres://${RDS}/a` } }],
    [`${RDS}:5433`, { env: { DSN: `host=${RDS} port=5433 dbname=a` } }],
    [`${RDS}:5433`, { env: { DSN: `Port=5433;Server=${RDS};Database=a` } }],
    [`${RDS}:3306`, { env: { DSN: `me@tcp(${RDS}:3306)/a` } }],
    ['graph.acme.corp:7687', { env: { PUBLICATIONS: 'bolt://graph.acme.corp:7687' } }],
    ['ldap.acme.corp', { env: { USERS: 'ldaps://ldap.acme.corp' } }],
    ['[fd00::1]:5432', { env: { DB: 'postgres://[fd00::1]/a' } }],
    ['cache.infra.svc:11211', { env: { MEMCACHED: 'cache.infra.svc:11211' } }],
    ['sentry.io:443', { env: { REPORTS: 'https://sentry.io/1' } }],
    ['10.1.2.3:9092', { env: { KAFKA_BROKERS: '10.1.2.3:9092, 10.1.2.4:9092' } }],
    ['sqladmin.googleapis.com:443',
      { sidecars: [{ name: 'sql', image: 'gcr.io/cloud-sql-connectors/cloud-sql-proxy:2.18.0' }] }],
  ])('%s gets a warning, which its line ends', (address, props) => {
    const warnings = blocked(props);
    const lines = warnings.map((line) => /call (.*?\))(, with| \(to accept)/.exec(line)![1]
      .replace('<port>', '5432').replace('<its network>', '10.0.0.0/16').replace(/<the address.*>/, '10.0.0.1'));

    expect(warnings[0]).toContain(`needs ${address}, which the NetworkPolicy blocks`);
    expect(blocked(props, (api) => lines.forEach((line) =>
      new Function('api', 'Connection', 'Peer', `api.${line}`)(api, Connection, Peer)))).toEqual([]);
  });

  test.each([
    [`postgresql://${RDS}`, Peer.internet(), 5432],
    ['http://10.1.2.3', Peer.internet(), 80],
    ['https://api.stripe.com', Peer.internet(), 80],
    ['http://collector.observability.svc', Peer.pods({}, 'other'), 80],
  ])('%s keeps it with a rule for something else', (TARGET, peer, port) => {
    expect(blocked({ env: { TARGET } }, (api) => api.networkPolicy.allowTo(peer, [port]))).toHaveLength(1);
  });
});

describe('no warning is given for', () => {
  test('addresses that the pod listens on, or puts into links', () => {
    const env = {
      HOST: '0.0.0.0', DB_HOST: '127.0.0.1', BASE_URL: 'https://a.example.com', CORS_ORIGIN: 'https://b.example.com',
      SHOP_URL: 'https://shop.example.com', LOG_FILE: 'app.log', BUCKET: 's3://my.bucket/a', URLS: 'http://[::]:8080',
    };
    const ingress = { host: 'shop.example.com', controller: IngressController.traefik(), tls: Tls.fromController() };

    expect(blocked({ env, expose: Expose.ingress(ingress) })).toEqual([]);
  });

  test('a name that the network plugin allows', () => {
    expect(blocked({ env: { PAYMENTS: 'https://api.stripe.com' } }, (api) => {
      EgressByName.of(api.node.root).useCilium();
      api.connectTo(Connection.external({ host: '*.stripe.com', ports: [443] }));
    })).toEqual([]);
  });
});
