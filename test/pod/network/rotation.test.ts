import { AppSecret, Connection, Credentials, PatternDefaults } from '../../../lib';
import { crashed, running } from '../../analysis/status/failing-app';
import { aChart, aDatabase, aWorker, objectOf } from '../../given';

const env = { DATABASE_URL: 'uri' };
const managed = (secret: AppSecret) => Connection.postgresql({
  host: 'db.example.com', cidrs: ['10.0.0.0/16'], database: 'a', entries: { username: 'a b' }, secret,
});
const external = AppSecret.external('login', { store: 'vault', keys: { password: { key: 'a' } } });
const existing = AppSecret.existing('login', ['password']);

function workerWith(secret: AppSecret) {
  const chart = aChart();
  PatternDefaults.of(chart).set({ apiServer: { cidrs: ['10.96.0.1/32'] } });
  const worker = aWorker(chart, { variables: { SAME: managed(secret).variable('uri') } });
  worker.connectTo(managed(secret), { env });
  return { chart, pod: worker.deployment.toJson().spec.template.spec };
}

describe('a derived uri', () => {
  test('is rendered by the ExternalSecret of its password, so a restart reads the new one', () => {
    const { chart, pod } = workerWith(external);
    const { data, mergePolicy } = objectOf(chart, 'ExternalSecret', 'login').spec.target.template;
    const sources = pod.containers[0].env.flatMap(({ valueFrom }: any) => valueFrom?.secretKeyRef ?? []);
    const uri = 'postgresql://a%20b:{{ index . "password" | urlquery | replace "+" "%20" }}@db.example.com:5432/a';

    expect([pod.initContainers, mergePolicy]).toEqual([undefined, 'Merge']);
    expect(sources.map(({ name, key }: any) => [name, data[key]])).toEqual([['login', uri], ['login', uri]]);
  });

  test('otherwise needs an init container', () => {
    expect(workerWith(existing).pod.initContainers).toHaveLength(1);
  });
});

describe('after a rotation, status names the command that replaces the pods', () => {
  const POSTGRES = 'FATAL:  password authentication failed for user "orders"';
  const shared = () => Connection.shared('orders', 'other');
  const own = (chart: any) =>
    aDatabase(chart, { databases: [{ name: 'orders', credentials: Credentials.fromSecret('login') }] });
  const solutionsOf = (target: (chart: any) => any, line: string) => crashed(running({}, (app, chart) => {
    if (target !== aDatabase) PatternDefaults.of(chart).acknowledge('api-server-unknown', 'no cluster');
    app.connectTo(target(chart), { env });
  }), line).solutions?.map(({ advice }) => advice).join('\n') ?? '';

  test.each([
    [shared, POSTGRES],
    [shared, 'ERROR 1045 (28000): Access denied for user \'orders\'@\'10.0.0.1\' (using password: YES)'],
    [shared, 'AUTH failed: WRONGPASS invalid username-password pair or user is disabled.'],
    [shared, 'Error: 403 with message "ACCESS_REFUSED - Login was refused using authentication mechanism PLAIN.'],
    [() => managed(existing), POSTGRES],
    [own, POSTGRES],
  ])('first, and blames no variable (%#)', (target, line) => {
    expect(solutionsOf(target, line)).toMatch(/^.*kubectl -n shop rollout restart deployment\/(?![^]*comes from)/);
  });

  test('but not where a restart heals, or for another type of server', () => {
    expect(solutionsOf(aDatabase, POSTGRES) + solutionsOf(own, 'error: WRONGPASS')).not.toContain('rollout');
  });
});
