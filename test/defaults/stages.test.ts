import { App, Chart, Size } from 'cdk8s';
import { Durability, HostSpread, Metrics, PatternDefaults, PatternDefaultsProps, Rollout, Stage, Volume } from '../../lib';
import { MemoEngine } from '../engines/memo';
import { aBroker, aChart, aDatabase, aStatefulApp, aWebApp, aWorker, objectOf, objectsOf, printed } from '../given';
import { chartWith } from './pods';

let warn: jest.SpyInstance;
beforeEach(() => warn = jest.spyOn(console, 'warn').mockImplementation());
afterEach(() => jest.restoreAllMocks());

const metrics = Metrics.prometheus();

/** A chart with several constructs and these defaults. */
function shopOf(props: PatternDefaultsProps): Chart {
  const chart = chartWith({ metrics, ...props });
  aWebApp(chart);
  aWorker(chart);
  aDatabase(chart);
  aStatefulApp(chart, { metrics: Metrics.prometheus({ port: 'http' }) });
  return chart;
}

/** The replicas of each workload. */
function counts(chart: Chart): { [name: string]: number } {
  return Object.fromEntries(objectsOf(chart).filter(({ kind }) => ['Deployment', 'StatefulSet'].includes(kind)).map(({ metadata, spec }) => [metadata.name, spec.replicas]));
}

function budgets(chart: Chart): string[] {
  return objectsOf(chart).filter(({ kind }) => kind === 'PodDisruptionBudget').map(({ metadata }) => metadata.name).sort();
}

describe('PatternDefaults.stage', () => {
  test.each([
    [Stage.DEVELOPMENT, { 'api': 1, 'mailer': 1, 'orders': 1, 'orders-controller': 1, 'queue': 3 }, ['queue']],
    [Stage.STAGING, { 'api': 2, 'mailer': 2, 'orders': 3, 'orders-controller': 1, 'queue': 3 }, ['api', 'mailer', 'orders', 'queue']],
    [Stage.PRODUCTION, { 'api': 3, 'mailer': 3, 'orders': 3, 'orders-controller': 1, 'queue': 3 }, ['api', 'mailer', 'orders', 'queue']],
  ])('%s sets the replicas and PodDisruptionBudgets', (stage, pods, kept) => {
    const chart = shopOf({ stage });
    expect(counts(chart)).toEqual(pods);
    expect(budgets(chart)).toEqual(kept);
  });

  test('staging is the default', () => {
    expect(objectsOf(shopOf({ stage: Stage.STAGING }))).toEqual(objectsOf(shopOf({})));
  });

  test('props have precedence, also in development', () => {
    const chart = chartWith({ stage: Stage.DEVELOPMENT });
    aWebApp(chart, { replicas: 3 });
    aWorker(chart, { replicas: 1, maxUnavailable: 1 });
    aDatabase(chart, { members: 3, scheduling: { hostSpread: HostSpread.REQUIRED } });
    expect(counts(chart)).toEqual({ 'api': 3, 'mailer': 1, 'orders': 3, 'orders-controller': 1 });
    expect(budgets(chart)).toEqual(['api', 'mailer', 'orders']);
    expect(Object.keys(objectOf(chart, 'StatefulSet', 'orders').spec.template.spec.affinity.podAntiAffinity)).toEqual(['requiredDuringSchedulingIgnoredDuringExecution']);
  });

  test('members can share a node in development by default', () => {
    const spread = (props: PatternDefaultsProps) => {
      const chart = chartWith({ metrics, ...props });
      aDatabase(chart, { members: 3 });
      return Object.keys(objectOf(chart, 'StatefulSet', 'orders').spec.template.spec.affinity.podAntiAffinity);
    };
    expect(spread({ stage: Stage.DEVELOPMENT })).toEqual(['preferredDuringSchedulingIgnoredDuringExecution']);
    expect(spread({ stage: Stage.DEVELOPMENT, scheduling: { hostSpread: HostSpread.REQUIRED } })).toEqual(['requiredDuringSchedulingIgnoredDuringExecution']);
    expect(spread({ stage: Stage.PRODUCTION })).toEqual(['requiredDuringSchedulingIgnoredDuringExecution']);
  });

  test('the stage of the nearest scope applies completely', () => {
    const app = new App();
    PatternDefaults.of(app).set({ stage: Stage.DEVELOPMENT });
    const chart = aChart('shop', app);
    PatternDefaults.of(chart).set({ stage: Stage.STAGING });
    aWebApp(chart);
    aDatabase(chart);
    expect(counts(chart)).toEqual({ 'api': 2, 'orders': 3, 'orders-controller': 1 });
    expect(budgets(chart)).toEqual(['api', 'orders']);
    expect(Object.keys(objectOf(chart, 'StatefulSet', 'orders').spec.template.spec.affinity.podAntiAffinity)).toEqual(['requiredDuringSchedulingIgnoredDuringExecution']);
  });

  test('a durability that needs several members keeps them in development', () => {
    const chart = chartWith({ stage: Stage.DEVELOPMENT });
    aDatabase(chart, { durability: Durability.ZERO_LOSS });
    aBroker(chart, undefined, { engine: new MemoEngine(undefined, undefined, [Durability.ZERO_LOSS]) });
    expect(counts(chart)).toMatchObject({ orders: 3, events: 3 });
  });

  test('the stage sets minReplicas of an autoscaler, below maxReplicas', () => {
    const least = (stage: Stage, maxReplicas: number) => {
      const chart = chartWith({ stage });
      aWebApp(chart, { autoscaling: { maxReplicas }, resources: { cpu: '500m' } });
      return objectOf(chart, 'HorizontalPodAutoscaler', 'api').spec.minReplicas;
    };
    expect([least(Stage.DEVELOPMENT, 5), least(Stage.STAGING, 5), least(Stage.PRODUCTION, 5), least(Stage.PRODUCTION, 3)]).toEqual([1, 2, 3, 2]);
  });

  test('a ReadWriteOnce volume needs no replicas prop in development', () => {
    const chart = chartWith({ stage: Stage.DEVELOPMENT });
    expect(() => aWebApp(chart, { volumes: { '/data': Volume.existingClaim('data') }, rollout: Rollout.recreate() })).not.toThrow();
  });

  test('a single pod causes a warning in production, and none in development', () => {
    const warnings = (stage: Stage, props = {}) => {
      warn.mockClear();
      const chart = chartWith({ stage, metrics, strict: false });
      aWebApp(chart, props);
      aDatabase(chart, { storage: { size: Size.gibibytes(1) } });
      App.of(chart).synthYaml();
      return warn.mock.calls.flat();
    };
    expect(warnings(Stage.PRODUCTION, { replicas: 1 })).toEqual([printed('[shop/api] it has one pod in production: it is unavailable whenever that pod is', 'single-pod')]);
    expect(warnings(Stage.DEVELOPMENT)).toEqual([]);
  });
});
