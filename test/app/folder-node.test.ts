import { Chart, Size } from 'cdk8s';
import {
  AccessMode, ConcurrencyPolicy, HostSpread, PatternDefaults, PersistentFolder, Rollout, Volume, ZoneSpread,
} from '../../lib';
import { followsPodsOf, podTemplateOf } from '../../lib/analysis/objects';
import { analyzeUpdate } from '../../lib/analysis/updates';
import { aChart, aOneOffJob, aScheduledJob, aStatefulApp, aWebApp, aWorker, objectOf, objectsOf } from '../given';
import { schemaErrors } from '../schemas/kubernetes-schema';

const ALONE = { replicas: 1, rollout: Rollout.recreate() };
const aFolder = (chart: Chart, id = 'uploads', props = {}) =>
  new PersistentFolder(chart, id, { size: Size.gibibytes(1), ...props });
const mounting = (...folders: PersistentFolder[]) =>
  ({ volumes: Object.fromEntries(folders.map((folder) => [`/srv/${folder.name}`, Volume.claim(folder)])) });
const templatesOf = (chart: Chart) => objectsOf(chart).flatMap((object) => podTemplateOf(object) ?? []);
const followEachOther = (templates: any[]) =>
  templates.every((one) => templates.every((other) => followsPodsOf(one, other)));

function chartWith(build: (chart: Chart, files: ReturnType<typeof mounting>) => unknown, props = {}): Chart {
  const chart = aChart();
  build(chart, mounting(aFolder(chart, 'uploads', props)));
  return chart;
}

describe('the pods that mount a ReadWriteOnce folder', () => {
  test('follow each other, whatever their workload', () => {
    const chart = chartWith((scope, files) => [
      aWebApp(scope, files), aWorker(scope, { ...files, singleton: true }), aScheduledJob(scope, files),
      aOneOffJob(scope, files),
    ]);

    expect(templatesOf(chart)).toHaveLength(4);
    expect(followEachOther(templatesOf(chart))).toBe(true);
    expect(objectsOf(chart).flatMap((object) => schemaErrors(object, '1.37'))).toEqual([]);
  });

  test.each(Object.entries<(chart: Chart, files: object) => unknown>({
    'a rolling update': (chart, files) => aWebApp(chart, { ...files, replicas: 1 }),
    'parallel pods': (chart, files) => aOneOffJob(chart, { ...files, parallelism: 2 }),
    'concurrent runs': (chart, files) => aScheduledJob(chart, { ...files, concurrencyPolicy: ConcurrencyPolicy.ALLOW }),
  }))('stay on one node during %s', (_, build) => {
    expect(templatesOf(chartWith(build)).map((one) => followsPodsOf(one))).toEqual([true]);
  });

  test('are not spread, even if the defaults require it, and still avoid other pods', () => {
    const chart = aChart();
    PatternDefaults.of(chart).set({ scheduling: { hostSpread: HostSpread.REQUIRED, zoneSpread: ZoneSpread.REQUIRED } });
    aWebApp(chart, { ...mounting(aFolder(chart)), scheduling: { podAntiAffinity: [{ labels: { app: 'noisy' } }] } });

    const [{ spec }] = templatesOf(chart);
    expect(spec.topologySpreadConstraints).toBeUndefined();
    expect(Object.values<any>(spec.affinity.podAntiAffinity).flat().map(({ labelSelector }) => labelSelector))
      .toEqual([{ matchLabels: { app: 'noisy' } }]);
  });

  test('can all be evicted, because a new pod starts elsewhere only when the last one has left', () => {
    expect(objectOf(chartWith(aWebApp), 'PodDisruptionBudget', 'api').spec.maxUnavailable).toBe('100%');
  });

  test('follow the folder that all of them have', () => {
    const chart = aChart();
    const [own, common] = [aFolder(chart, 'assets'), aFolder(chart)];
    aWebApp(chart, mounting(own, common));
    aWorker(chart, mounting(common));

    expect(followEachOther(templatesOf(chart))).toBe(true);
  });

  test('find the pod of an app that was alone, so diff sees no blocked rollout', () => {
    const [before, after] = [ALONE, {}].map((props) => objectsOf(chartWith((chart, files) =>
      aWebApp(chart, { ...files, ...props }))));
    const blocked = () => analyzeUpdate(before, after).findings.filter(({ rule }) => rule === 'rollout-blocked');

    expect(blocked()).toEqual([]);
    delete before.map(podTemplateOf).find(Boolean).metadata.labels['folder.cdk8s-patterns/uploads'];
    expect(blocked()).toMatchObject([{ solution: expect.stringContaining('deploy once with one pod') }]);
  });
});

test('a OneOffJob that is alone on its folder keeps its name', () => {
  const withClaim = aChart();
  aOneOffJob(withClaim, { volumes: { '/srv/uploads': Volume.existingClaim('uploads') } });
  const nameIn = (chart: Chart) => objectsOf(chart).find(({ kind }) => kind === 'Job').metadata.name;

  expect(nameIn(chartWith(aOneOffJob))).toBe(nameIn(withClaim));
});

test('the pods of a shared folder are spread', () => {
  const [template] = templatesOf(chartWith(aWebApp, { shared: true }));

  expect([followsPodsOf(template), template.spec.topologySpreadConstraints.length]).toEqual([false, 2]);
});

test.each<[string, (chart: Chart, files: any) => unknown, object?]>([
  ['shop/api must be alone on its files', (chart, files) =>
    [aWebApp(chart, { ...files, ...ALONE }), aWorker(chart, files)]],
  ['shop/api must be alone on its files', (chart, files) =>
    [aWorker(chart, files), aWebApp(chart, { ...files, ...ALONE })]],
  ['shop/queue must be alone', (chart, files) =>
    [aWorker(chart, files), aStatefulApp(chart, { ...files, members: 1 })]],
  ['is for one pod, because of Rollout.recreate()', (chart, files) =>
    aWebApp(chart, { ...files, ...ALONE, replicas: 2 })],
  ['but there can be several pods', aWebApp, { adopt: { accessModes: [AccessMode.READ_WRITE_ONCE_POD] } }],
  ['can only leave their node together', (chart, files) => aWebApp(chart, { ...files, maxUnavailable: 1 })],
  ['which Kubernetes can\'t combine', (chart, files) =>
    aWebApp(chart, { ...files, scheduling: { podAffinity: [{ labels: { app: 'cache' } }] } })],
  ['shares the folders uploads and exports with different workloads', (chart, files) => {
    const other = mounting(aFolder(chart, 'exports'));
    aWebApp(chart, files);
    aWorker(chart, { volumes: { ...files.volumes, ...other.volumes } });
    aScheduledJob(chart, other);
  }],
])('the synthesis fails: %s', (message, build, props = {}) => {
  expect(() => objectsOf(chartWith(build, props))).toThrow(message);
});
