import { readFileSync } from 'fs';
import { join } from 'path';
import { App, Chart, Duration, Size } from 'cdk8s';
import { Events } from '../../apps/events/events';
import {
  AppConfig, AppSecret, BootstrapJob, Connection, Expose, Exposure, FileSource, GatewayController, IWorkload, Metrics,
  OneOffJob, Ordering, PatternDefaults, PersistentFolder, ProgramProps, RandomSecret, Variable, Volume,
} from '../../lib';
import { analyzeUpdate } from '../../lib/analysis/updates';
import { everything } from '../everything';
import { aRoute } from '../app/exposure/given';
import {
  aBroker, aLenientChart, aDatabase, aMigration, aOneOffJob, aScheduledJob, aStatefulApp, aWebApp, aWorker, mysql,
  objectsOf, rabbitmq, aChart, withTestData,
} from '../given';
import { allPatterns, warningsOf } from '../defaults/profiles/given';
import { MANUAL } from '../markdown';
import { idOf, obstacles, wavesOf } from './health-rules';

const aFolder = (chart: Chart) => ({ volumes: { '/srv': Volume.claim(new PersistentFolder(chart, 'files', { size: Size.gibibytes(1), shared: true })) } });
const LOAD_BALANCER = Expose.loadBalancer({ sourceRanges: ['203.0.113.0/24'] });
const using = (secret: AppSecret) => ({ variables: { KEY: Variable.secret(secret, 'key') } });

/** Workloads that wait for a migration. */
const WORKLOADS: [string, (chart: Chart) => IWorkload][] = [
  ['an exposed app with an autoscaler and a folder', (chart) =>
    aWebApp(chart, { ...aFolder(chart), autoscaling: { maxReplicas: 5 }, resources: { cpu: '1' }, expose: aRoute(GatewayController.istio()) })],
  ['an app with a load balancer', (chart) => aWebApp(chart, { expose: LOAD_BALANCER })],
  ['an app with a load balancer of another construct', (chart) => {
    const api = aWebApp(chart);
    new Exposure(chart, 'public', { target: api, expose: LOAD_BALANCER });
    return api;
  }],
  ['a worker that scales by its queue', (chart) => {
    const broker = aBroker(chart, undefined, { engine: rabbitmq() });
    const worker = aWorker(chart, { queueScaling: { broker, queue: 'mail', messagesPerPod: 10, maxReplicas: 5 } });
    worker.connectTo(broker);
    return worker;
  }],
  ['an app that shares its folder with a nightly job', (chart) => {
    const folder = aFolder(chart);
    aScheduledJob(chart, folder);
    return aWebApp(chart, folder);
  }],
];

beforeEach(() => jest.spyOn(console, 'warn').mockImplementation());
afterEach(() => jest.restoreAllMocks());

describe('the first sync of Argo CD', () => {
  const migrated = (workload: (chart: Chart) => IWorkload, chart = aLenientChart()) => {
    aMigration(chart, { before: [workload(chart)], ordering: Ordering.argoCd() }).connectTo(aDatabase(chart, { engine: mysql() }));
    return chart;
  };

  test.each(WORKLOADS)('makes each wave healthy for %s', (_, workload) => {
    expect(obstacles('argoCd', wavesOf(objectsOf(migrated(workload))))).toEqual([]);
  });

  test('reaches the last wave for all constructs with all options', () => {
    const chart = aLenientChart();
    PatternDefaults.of(chart).set({ ordering: Ordering.argoCd() });
    // this Job calls the app, so it can't be in the first wave
    (everything(chart).node.findChild('import') as OneOffJob).job.metadata.addAnnotation('argocd.argoproj.io/sync-wave', '2');
    const [waves, existing] = [wavesOf(objectsOf(chart)), [{ kind: 'Secret', metadata: { name: 'mail' } }]];
    const status = { lastSuccessfulTime: '2026-01-01T00:00:00Z', lastScheduleTime: '2026-01-08T00:00:00Z' };
    const afterFailedRuns = waves.map((wave) => wave.map((object) => ({ ...object, status })));
    expect(obstacles('argoCd', afterFailedRuns.slice(0, -1), existing)).toEqual([]);
    expect(obstacles('argoCd', afterFailedRuns, existing)).toContainEqual(expect.stringMatching(/-drill: its last run has failed/));
    // the template for the Jobs of restore drills
    expect(obstacles('argoCd', waves, existing)).toEqual(['CronJob/queue-verify: suspended']);
  });

  test.each<[string, (chart: Chart) => unknown, string]>([
    ['the folder of a nightly job', (chart) => aScheduledJob(chart, aFolder(chart)), 'PersistentVolumeClaim/files: no pod mounts it'],
    ['the folder of a worker without pods', (chart) => aWorker(chart, { ...aFolder(chart), replicas: 0 }), 'PersistentVolumeClaim/files: no pod mounts it'],
    ['the load balancer of an app without pods', (chart) => aWebApp(chart, { replicas: 0, expose: LOAD_BALANCER }, 'idle'), 'Service/idle-lb: no address'],
    ['a suspended job', (chart) => aScheduledJob(chart, { suspend: true }), 'CronJob/report: suspended'],
  ])('reaches the last wave in spite of %s', (_, add, remaining) => {
    const chart = migrated((one) => aWebApp(one));
    add(chart);
    const waves = wavesOf(objectsOf(chart));
    expect([obstacles('argoCd', waves.slice(0, -1)), obstacles('argoCd', waves)]).toEqual([[], [remaining]]);
  });

  test.each([[true, false, true], [true, true, false], [false, false, false]])(
    'with a Job that calls the app (%s) and is ordered (%s) is rejected: %s', (calls, isOrdered, isRejected) => {
      const chart = aLenientChart();
      const [api, other, job] = [aWebApp(chart), aWebApp(chart, {}, 'other'), aOneOffJob(chart)];
      PatternDefaults.of(chart).acknowledge('argo-sync-waits', 'syncs have a timeout');
      job.connectTo(calls ? api : other);
      aMigration(chart, { before: isOrdered ? [api, job] : [api], ordering: Ordering.argoCd() }).connectTo(other);
      const synth = expect(() => objectsOf(chart));
      (isRejected ? synth : synth.not).toThrow('which Argo CD creates only after this Job has succeeded');
    });

  test.each([[false, false], [true, false], [true, true], [false, true]])(
    'has in the last wave all that a BootstrapJob waits for (ordered: %s, later migration: %s)', (isOrdered, hasAfter) => {
      const [chart, ordering] = [aLenientChart(), Ordering.argoCd()];
      const [api, orders] = [aWebApp(chart), aDatabase(chart)];
      const seed = new BootstrapJob(chart, 'seed', { image: 'ghcr.io/acme/api:1.4.2', ...aFolder(chart) });
      aMigration(chart, { before: isOrdered ? [api, seed] : [api], ordering }).connectTo(orders);
      if (hasAfter) aMigration(chart, { after: [api], ordering }, 'contract').connectTo(orders);

      expect(wavesOf(objectsOf(chart)).pop()!.map(idOf)).toEqual(expect.arrayContaining(
        ['CronJob/seed', expect.stringMatching(/^Job\/seed-launch-/), 'PersistentVolumeClaim/files']));
    });

  test('must be acknowledged, because it can hold back a correction', () => {
    expect(() => objectsOf(migrated((one) => aWebApp(one), aChart()))).toThrow('argo-sync-waits');
  });

  test('would stop if only workloads had waves', () => {
    const objects = objectsOf(migrated(WORKLOADS[0][1]))
      .map((object) => object.spec?.template ? object : { ...object, metadata: { name: object.metadata.name } });
    expect(obstacles('argoCd', wavesOf(objects))).toEqual(['PersistentVolumeClaim/files: no pod mounts it', 'HorizontalPodAutoscaler/api: Deployment/api is missing']);
  });
});

describe('the first installation by Flux, with charts for the database, the migration and the apps', () => {
  const install = (workload: (chart: Chart) => IWorkload, props: (apps: Chart) => Partial<ProgramProps> = () => ({})) => {
    const app = new App();
    PatternDefaults.of(app).set({ separatePrograms: false });
    const [database, migration, apps] = ['database', 'migration', 'apps'].map((id) => aLenientChart(id, app));
    aMigration(migration, { before: [workload(apps)], ...props(apps), ordering: Ordering.flux() }).connectTo(aDatabase(database));
    return obstacles('flux', [database, migration, apps].map((chart) => chart.toJson()));
  };

  test.each(WORKLOADS)('makes each Kustomization ready for %s', (_, workload) => {
    expect(install(workload)).toEqual([]);
  });

  test.each<[string, (apps: Chart) => Partial<ProgramProps>]>([
    ['ConfigMap/settings', (apps) => ({ config: [new AppConfig(apps, 'settings', { files: { '/etc/a': FileSource.text('a') } })] })],
    ['Secret/session', (apps) => using(new RandomSecret(apps, 'session', { keys: ['key'] }).secret)],
    ['Secret/vault', (apps) => {
      const props = using(AppSecret.external('vault', { store: 'vault', keys: { key: { key: 'shop' } } }));
      aWorker(apps, props);
      return props;
    }],
    ['PersistentVolumeClaim/files', aFolder],
  ])('is rejected if the migration would wait for %s of the apps', (name, props) => {
    expect(() => install((chart) => aWebApp(chart), props))
      .toThrow(new RegExp(`${name.replace('/', ' .')}.*the first installation never ends`));
  });
});

test.each<[string, boolean, (chart: Chart) => object]>([
  ['a web app waits', true, (chart) => ({ before: [aScheduledJob(chart), aWebApp(chart)] })],
  ['only a nightly job waits', false, (chart) => ({ before: [aScheduledJob(chart)] })],
  ['only a worker without pods waits', false, (chart) => ({ before: [aWorker(chart, { replicas: 0 })] })],
  ['only a worker that scales by its queue waits', false, (chart) => ({ before: [WORKLOADS[3][1](chart)] })],
  ['only an app of another chart waits', false, (chart) => ({ before: [aWebApp(aLenientChart('apps', App.of(chart)))] })],
  ['nothing waits', false, (chart) => ({ after: [aWebApp(chart)] })],
])('Argo CD ignores the health of a migration for which %s: %s', (_, isIgnored, order) => {
  const chart = aLenientChart();
  const { annotations } = aMigration(chart, order(chart)).job.toJson().metadata;

  expect('argocd.argoproj.io/ignore-healthcheck' in annotations).toBe(isIgnored);
});

describe('a Job with keepFor', () => {
  test.each([['argoCd', 2], ['flux', 2], ['gate', 0]] as const)('has with the ordering %s %d warnings that it runs again', (ordering, count) => {
    const [app, keepFor] = [new App(), Duration.hours(1)];
    PatternDefaults.of(app).set({ ordering: Ordering[ordering]() });
    const [jobs, apps] = [aLenientChart('jobs', app), aLenientChart('apps', app)];
    aMigration(jobs, { keepFor, before: [aWebApp(apps)] }).connectTo(Connection.http({ host: '203.0.113.7' }));
    [aOneOffJob, aScheduledJob].forEach((create) => create(jobs, { keepFor }));
    aOneOffJob(jobs, {}, 'kept');
    expect(warningsOf(jobs).filter((text) => text.includes('runs it again'))).toHaveLength(count);
  });
});

describe('an object that is kept from pruning', () => {
  test('is kept by all tools, and leaves its Application in sync', () => {
    const chart = everything(aLenientChart());
    aStatefulApp(chart, { restoreFrom: { backup: 'queue-20261124-060000' } }, 'copy');
    const kept = objectsOf(chart).filter(({ metadata }) => /Prune=false/.test(JSON.stringify(metadata)));
    expect(kept.map(idOf)).toEqual(expect.arrayContaining(['PersistentVolumeClaim/uploads', 'PersistentVolumeClaim/data-copy-0']));
    kept.forEach(({ metadata }) => expect(metadata.annotations).toMatchObject({
      'argocd.argoproj.io/compare-options': 'IgnoreExtraneous', 'helm.sh/resource-policy': 'keep', 'kustomize.toolkit.fluxcd.io/prune': 'disabled',
    }));
  });
});

describe('the substitution of Flux', () => {
  const isSubstituted = ({ metadata }: any) => metadata.annotations?.['kustomize.toolkit.fluxcd.io/substitute'] !== 'disabled';
  const changed = (chart: Chart) => objectsOf(chart).filter((object) => isSubstituted(object) && /\$[${]/.test(JSON.stringify(object))).map(idOf);

  test('changes nothing that the library writes', () => {
    expect(changed(allPatterns(aLenientChart()))).toEqual([]);
  });

  test('changes nothing in the example with scripts', () => {
    expect(changed(new Events(withTestData(new App()), 'events'))).toEqual([]);
  });

  test.each<Partial<ProgramProps>>([{ env: { PRICE: 'a$$b' } }, { args: ['a$$b'] }, { args: ['$$(HOME)'] }])('keeps the dollars of %j', (props) => {
    const chart = aLenientChart();
    [aWebApp, aWorker, aStatefulApp, aScheduledJob].forEach((create) => create(chart, props));
    aOneOffJob(chart, { ...props, rerunOnUpgrade: true });
    expect(changed(chart)).toEqual([]);
  });

  const sql = (text: string, fluxSubstitution?: boolean) => ({ files: { '/a.sql': FileSource.text(text, { fluxSubstitution }) } });

  test.each<[string, (chart: Chart) => unknown, string[]]>([
    ['a Job', (chart) => aOneOffJob(chart, { args: ['a$$b'] }), ['rerunOnUpgrade']],
    ['a Job with rerunOnUpgrade', (chart) => aOneOffJob(chart, { args: ['a$$b'], rerunOnUpgrade: true }), []],
    ['a file', (chart) => aWorker(chart, sql('DO $$ BEGIN END $$')), ['fluxSubstitution']],
    ['a protected file', (chart) => aWorker(chart, sql('DO $$ BEGIN END $$', false)), []],
    ['an escaped variable', (chart) => aWorker(chart, sql('$${A}')), []],
    ['dollars beside a variable', (chart) => aWorker(chart, { args: ['a$$b', '${REGION}'] }), ['to disabled']],
  ])('has a warning only where Flux is known to apply dollars that it halves: %s', (_, build, solutions) => {
    const [flux, unknown] = [aLenientChart(), aLenientChart()];
    PatternDefaults.of(flux).set({ ordering: Ordering.flux() });
    [flux, unknown].forEach((chart) => build(chart) && objectsOf(chart));
    expect(jest.mocked(console.warn).mock.calls).toEqual(solutions.map((text) => [expect.stringContaining(text)]));
  });

  test('is known from the ordering of a migration', () => {
    const [app, ordering] = [new App(), Ordering.flux()];
    aMigration(aLenientChart('jobs', app), { args: ['a$$b', '${REGION}'], before: [aWebApp(aLenientChart('apps', app))], ordering })
      .connectTo(Connection.http({ host: '203.0.113.7' }));
    objectsOf(app);
    expect(console.warn).toHaveBeenCalledWith(expect.stringContaining('flux-halves-dollars'));
  });

  test('remains on for variables, for Jobs, which are immutable, and on request', () => {
    const [chart, args] = [aLenientChart(), ['a$$b']];
    aWebApp(chart, { args: [...args, '${REGION}'] });
    aOneOffJob(chart, { args });
    aWorker(chart, { args, metadata: { annotations: { 'kustomize.toolkit.fluxcd.io/substitute': 'enabled' } } });
    expect(changed(chart)).toEqual(['Deployment/api', expect.stringContaining('Job/import'), 'Deployment/mailer']);
  });
});

describe('a manual change in the docs', () => {
  const pages = MANUAL.map((page) => [page, readFileSync(join(__dirname, '../..', page), 'utf8')]);

  test('survives Flux if it adds a field to a workload', () => {
    const commands = pages.flatMap(([, text]) => text.match(/kubectl[^`\n]* (annotate statefulset|rollout restart)[^`\n]*/g) ?? []);
    expect(commands).not.toEqual([]);
    expect(commands.filter((command) => !command.includes('--field-manager=flux-client-side-apply'))).toEqual([]);
  });

  test('says to pause GitOps if it stops a StatefulSet', () => {
    expect(pages.filter(([, text]) => /kubectl (scale|delete) \S*statefulset(?!.*orphan|s,deployments --all)/.test(text) && !text.includes('#manual-changes'))
      .map(([page]) => page)).toEqual([]);
  });
});

test('the command of diff that protects a Namespace from pruning has a field manager that Flux keeps', () => {
  const [{ commands }] = analyzeUpdate([{ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } }], []).findings;

  expect(commands).toEqual([expect.stringMatching(/^kubectl annotate .* --field-manager=flux-client-side-apply$/)]);
});

test('a dashboard has nothing that Flux would substitute', () => {
  const dashboards = objectsOf(aDatabase(aLenientChart(), { metrics: Metrics.prometheus({ dashboard: true }) }))
    .filter(({ metadata }) => metadata.labels?.grafana_dashboard);

  expect(dashboards).toHaveLength(1);
  expect(JSON.stringify(dashboards)).not.toMatch(/\$[{$]/);
});
