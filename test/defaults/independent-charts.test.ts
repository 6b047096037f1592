import { App, Chart, Size } from 'cdk8s';
import * as fc from 'fast-check';
import {
  AppSecret, Connection, Expose, IngressController, PatternApp, PatternDefaults, StorageClass, Tls,
} from '../../lib';
import { matchers } from '../../lib/cli/jest';
import {
  aDatabase, aKeyValueStore, aMigration, aScheduledJob, aStatefulApp, aWebApp, aWorker, warningsOf, withTestData,
} from '../given';
import { inFolder } from '../output';
import { runs } from '../sweep';

const payments = Connection.http({ host: 'api.stripe.com' });
const secret = AppSecret.external('login', { store: 'vault', keys: { password: { key: 'login' } } });
const exposed = ({ namespace }: Chart) => Expose.ingress(
  { host: `${namespace}.example.com`, controller: IngressController.traefik(), tls: Tls.certManager('acme') });
const stage = (app: App, id: string) => new Chart(withTestData(app), id, { namespace: id });

/** Each uses something that the library keeps for a whole App. */
const PARTS: ((chart: Chart) => unknown)[] = [
  (chart) => aWorker(chart, {}, 'pay').connectTo(payments),
  (chart) => aWorker(chart, { resources: { memory: Size.gibibytes(1) } }, 'large'),
  (chart) => aWorker(chart, { env: { API_URL: 'http://api', LINK: 'https://a.example.com' } }, 'caller'),
  (chart) => aWorker(chart).connectTo(Connection.redis({ host: '10.1.1.1', secret }), { env: { URL: 'uri' } }),
  (chart) => aMigration(chart, { before: [aWebApp(chart, { expose: exposed(chart) })] }).connectTo(payments),
  (chart) => aDatabase(chart).endpoint.allowClient('reports', 'sales'),
  aKeyValueStore, aStatefulApp, aScheduledJob,
];

/** Returns the objects and the warnings of each chart, beside a chart for what is cluster-wide. */
function synthesise(charts: [id: string, parts: number[]][]) {
  const [app, storageClass] = [new App(), StorageClass.awsEbs()];
  PatternDefaults.of(app).set({ storageClass, strict: false });
  storageClass.createIn(new Chart(app, 'cluster'));
  const created = charts.map(([id, parts]) => {
    const chart = stage(app, id);
    parts.forEach((part) => PARTS[part](chart));
    return chart;
  });
  let objects: unknown[] = [];
  const warnings = warningsOf(() => objects = created.map((chart) => chart.toJson()));
  return charts.map(([id], i) => ({ objects: objects[i], warnings: warnings.filter((one) => one.includes(`[${id}`)) }));
}

describe('a chart', () => {
  test('has the same objects and warnings alone, and beside other charts in any order', async () => {
    const parts = fc.shuffledSubarray(PARTS.map((_, i) => i), { minLength: 3, maxLength: 6 });
    const ids = fc.shuffledSubarray(['a', 'b', 'c'], { minLength: 2 });
    await fc.assert(fc.property(ids, fc.tuple(parts, parts, parts), (order, contents) => {
      const charts = order.map((id, i): [string, number[]] => [id, contents[i]]);

      expect(synthesise(charts)).toEqual(charts.flatMap((chart) => synthesise([chart])));
    }), { seed: 1, numRuns: runs(30) });
  });

  test('must itself acknowledge a host that another chart uses too', () => {
    const app = new App();
    const charts = [stage(app, 'a'), stage(app, 'b')];
    const acknowledge = (chart: Chart) =>
      PatternDefaults.of(chart).acknowledge('egress-to-all-public-addresses', 'it has no fixed addresses');
    charts.forEach((chart) => aWorker(chart).connectTo(payments));

    acknowledge(charts[0]);
    expect(() => app.synthYaml()).toThrow('[b/mailer] connectTo(\'api.stripe.com\')');
    acknowledge(charts[1]);
    expect(() => app.synthYaml()).not.toThrow();
  });

  test('is warned if it happens to have the StorageClass of another stage', () => {
    const [app, storageClass] = [new App(), StorageClass.awsEbs()];
    PatternDefaults.of(app).set({ storageClass, strict: false });
    ['preview', 'production'].forEach((id) => aStatefulApp(stage(app, id)));

    expect(warningsOf(() => app.synthYaml())).toEqual([expect.stringMatching(/^warning: \[preview\].*createIn/)]);
    expect(() => storageClass.createIn(new Chart(app, 'cluster'))).toThrow('is in preview already');
  });

  test('is compared with its own file in a folder of several', () => inFolder((outdir) => {
    const app = new PatternApp({ outdir });
    const [first] = ['a', 'b'].map((id) => Chart.of(aStatefulApp(stage(app, id))));
    app.synth();

    expect(matchers.toBeSafeUpdateOf(first, outdir).pass).toBe(true);
    expect(matchers.toBeSafeUpdateOf(Chart.of(aWorker(stage(new App(), 'a'))), outdir).pass).toBe(false);
  }));
});

test('a Secret that SOPS has encrypted is a safe update', () => {
  const plain = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'a' }, data: { key: 'ENC[AES256_GCM]' } };

  expect(matchers.toBeSafeUpdateOf([{ ...plain, sops: { version: '3.10.2' } }], []).pass).toBe(true);
  expect(matchers.toBeSafeUpdateOf([plain], []).pass).toBe(false);
});
