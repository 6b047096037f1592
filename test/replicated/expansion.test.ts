import { Size } from 'cdk8s';
import { BackupStore, PatternDefaults, PodManagementPolicy, Volume, VolumeExpansion } from '../../lib';
import { analyzeUpdate } from '../../lib/analysis/updates';
import { aStore } from '../backup/given';
import { ENGINES } from '../engines/list';
import { aCluster } from '../engines/sample';
import { aChart, aDatabase, aStatefulApp, objectOf, objectsOf } from '../given';
import { sampleOf } from '../sweep';
import { database, testRejected } from '../wrong-inputs/table';
import { anOperatorDatabase } from './cloudnative-pg/given';

const GiB = (amount: number) => Size.gibibytes(amount);
const storage = (expansion?: VolumeExpansion, size = 50) => ({ size: GiB(size), expansion });
const [LARGER, AUTOMATIC] = [{ size: GiB(80) }, { maxSize: GiB(500) }];

type Render = (expansion?: VolumeExpansion, size?: number) => any[];

const WORKLOADS: [string, Render][] = [
  ...ENGINES.map((engine): [string, Render] =>
    [engine.what, (...given) => objectsOf(aCluster(engine, aChart(), { storage: storage(...given) }))]),
  ['a StatefulApp', (expansion, size = 50) => objectsOf(aStatefulApp(aChart(), {
    volumes: { '/data': Volume.perPod(GiB(size), { expansion, subPath: 'queue' }) },
  }, 'orders'))],
];

const statefulSetOf = (objects: any[]) => objects.find(({ kind }) => kind === 'StatefulSet');
const findings = (before: any[], after: any[]) =>
  analyzeUpdate(before, after).findings.filter(({ object }) => object.kind === 'StatefulSet');
const rules = (before: any[], after: any[]) => findings(before, after).map(({ severity, rule }) => `${severity} ${rule}`);
const patchable = (objects: any[]) => objects.filter(({ kind }) => kind === 'Role').flatMap((role) => role.rules)
  .filter(({ resources, verbs }) => resources.includes('persistentvolumeclaims') && verbs.includes('patch'))
  .flatMap(({ resourceNames }) => resourceNames);

describe.each(sampleOf(WORKLOADS, WORKLOADS.length - 1))('the volume expansion of %s', (_, render) => {
  const [plain, larger, automatic] = [undefined, LARGER, AUTOMATIC].map((expansion) => render(expansion));

  test('to a size changes neither the claim template nor the pods', () => {
    expect(statefulSetOf(larger).spec).toEqual(statefulSetOf(plain).spec);
    expect(statefulSetOf(larger).metadata.annotations['cdk8s-patterns/expansion']).toBe('{"data":{"size":"80Gi"}}');
    expect(rules(plain, larger)).toEqual(['note volume-expanded']);
  });

  test('allows patching its own claims, and none without the prop', () => {
    expect([plain, larger].map(patchable)).toEqual([[], ['data-orders-0', 'data-orders-1', 'data-orders-2']]);
  });

  test('has a controller that reaches the API server', () => {
    const { labels } = larger.find(({ kind }) => kind === 'Deployment').spec.template.metadata;
    const selects = ({ podSelector }: any) => Object.entries(podSelector.matchLabels).every(([key, value]) => labels[key] === value);
    const egress = larger.filter(({ kind, spec }) => kind === 'NetworkPolicy' && selects(spec)).flatMap(({ spec }) => spec.egress ?? []);
    expect(egress.flatMap(({ ports }) => ports).map(({ port }) => port)).toContain(6443);
  });

  test('with a maximum adds a sidecar that only reads, and whose port only one controller reaches', () => {
    const { initContainers } = statefulSetOf(automatic).spec.template.spec;
    const sidecar = initContainers.find(({ name }: any) => name === 'volume-usage');
    const peers = automatic.filter(({ kind }) => kind === 'NetworkPolicy').flatMap(({ spec }) => spec.ingress ?? [])
      .filter(({ ports }) => ports.some(({ port }: any) => port === sidecar.ports[0].containerPort)).flatMap(({ from }) => from);

    expect(sidecar.restartPolicy).toBe('Always');
    expect(sidecar.volumeMounts).toContainEqual({ name: 'data', mountPath: '/volumes/data', readOnly: true });
    expect(peers.map(({ podSelector }) => podSelector.matchLabels['app.kubernetes.io/component']))
      .toEqual([expect.stringMatching(/^(controller|expansion)$/)]);
    expect(rules(plain, automatic)).toEqual(['note restart']);
  });

  test('with a lower maximum, or none, gets the warning that new claims may be too small', () => {
    expect(rules(automatic, plain)).toEqual(['warning change-ignored', 'note restart']);
    expect(rules(automatic, render({ maxSize: GiB(60) }))).toEqual(['warning change-ignored']);
  });

  test('to other sizes changes only annotations, and restarts no member', () => {
    const { objects } = analyzeUpdate(automatic, render({ size: GiB(90), maxSize: GiB(900) }));

    expect(objects.map(({ fields }) => fields)).toEqual([
      ['spec.template.metadata.annotations.cdk8s-patterns/declared'],
      ['metadata.annotations.cdk8s-patterns/declaration', 'metadata.annotations.cdk8s-patterns/expansion'],
    ]);
  });

  test('is the solution that diff names for a larger size, and can\'t be undone', () => {
    expect(findings(plain, render(undefined, 80)).find(({ rule }) => rule === 'immutable-field')!.solution)
      .toBe('keep the size at 50Gi, and set expansion.size to 80Gi (docs/how-to/storage.md)');
    expect(findings(larger, render(LARGER, 60))[0].solution).toContain('set expansion.size to 80Gi');
    expect(rules(larger, plain)).toEqual(['warning change-ignored']);
  });
});

describe('the expanded size', () => {
  test('is that of restored claims, and of the drill\'s volume', () => {
    const restoreFrom = { store: BackupStore.snapshots(), path: 'orders-20261124-020000' };
    const restored = aDatabase(aChart(), { storage: storage(LARGER), restoreFrom });
    PatternDefaults.of(restored).acknowledge('snapshot-restore-active', 'the test restores');
    const drill = objectOf(aDatabase(aChart(), { storage: storage(LARGER), backup: { store: aStore() } }), 'CronJob', 'orders-drill');
    const scratch = drill.spec.jobTemplate.spec.template.spec.volumes.find(({ ephemeral }: any) => ephemeral);

    expect([objectOf(restored, 'PersistentVolumeClaim', 'data-orders-0'), scratch.ephemeral.volumeClaimTemplate]
      .map(({ spec }) => spec.resources.requests.storage)).toEqual(['80Gi', '80Gi']);
  });

  test('is the size of CloudNativePG', () => {
    expect(objectOf(anOperatorDatabase(aChart(), { storage: storage(LARGER) }), 'Cluster', 'orders').spec.storage.size).toBe('80Gi');
  });
});

testRejected('an invalid expansion', [
  ['none of the sizes', database({ storage: storage({}) }),
    '[shop/orders] storage.expansion is empty: set size or maxSize, or leave it out'],
  ['a smaller size', database({ storage: storage({ size: GiB(40) }) }),
    '[shop/orders] storage.expansion.size must be at least the initial size (50Gi), got 40Gi: volumes can\'t shrink, so raise it'],
  ['a maximum below the size', database({ storage: storage({ size: GiB(80), maxSize: GiB(60) }) }),
    '[shop/orders] storage.expansion.maxSize must be at least the size (80Gi), got 60Gi: raise it, or leave it out'],
  ['a maximum for CloudNativePG', (chart) => anOperatorDatabase(chart, { storage: storage(AUTOMATIC) }),
    '[shop/orders] CloudNativePG doesn\'t support storage.expansion.maxSize, because it doesn\'t grow volumes automatically: '
    + 'leave it out, and raise expansion.size in time'],
  ['a maximum for members without DNS names', (chart) => aStatefulApp(chart, {
    volumes: { '/data': Volume.perPod(GiB(50), { expansion: AUTOMATIC }) },
    podManagementPolicy: PodManagementPolicy.PARALLEL,
    adopt: { podLabels: { app: 'queue' }, headlessService: 'queue', hasAddress: true },
  }), '[shop/queue] expansion.maxSize needs the DNS names of the members, and adopt.hasAddress is true: use only expansion.size'],
]);

test.each([
  [AUTOMATIC, {}, { size: '50Gi', prop: 'storage.expansion.size' }],
  [{ ...AUTOMATIC, ...LARGER }, {}, { size: '80Gi', prop: 'storage.expansion.size' }],
  [AUTOMATIC, { scratchStorage: { size: GiB(20) } }, { size: '20Gi', prop: 'backup.scratchStorage.size' }],
  [AUTOMATIC, { scratchStorage: { size: GiB(500) } }, undefined],
  [LARGER, {}, undefined],
])('the controller knows a scratch volume that the members can outgrow (%#)', (expansion, backup, expected) => {
  const objects = objectsOf(aDatabase(aChart(), { storage: storage(expansion), backup: { store: aStore(), path: 'orders', ...backup } }));
  const config = objects.flatMap(({ data = {} }) => Object.values<string>(data)).find((text) => /^\{.*"volumeExpansion"/s.test(text));
  expect(JSON.parse(config!).volumeExpansion.scratch).toEqual(expected);
});

test('the memory of Valkey can be raised after an expansion', () => {
  const valkey = ENGINES.find(({ what }) => /valkey/i.test(what))!;
  const render = (expansion?: VolumeExpansion) => aCluster(valkey, aChart(), { storage: storage(expansion, 1), resources: { memory: GiB(8) } });
  expect(() => render()).toThrow(/raise storage.expansion.size/);
  expect(statefulSetOf(objectsOf(render(LARGER))).spec.volumeClaimTemplates[0].spec.resources.requests.storage).toBe('1Gi');
});
