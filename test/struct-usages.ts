import { Chart, Size } from 'cdk8s';
import {
  BackupStore, Labels, NetworkPolicy, Patch, PatternDefaults, PodManagementPolicy, ScalingTrigger, ValkeyImage,
  ValkeyVersion, VolumeAttributesClass,
} from '../lib';
import { MINIMAL, aCluster, aStore } from './backup/given';
import { MemoEngine } from './engines/memo';
import { aBroker, aDatabase, aKeyValueStore, aMigration, aStatefulApp, aWebApp, aWorker, rabbitmq, valkey } from './given';
import { DEPENDENCIES, api, constructs, create, methodArguments, propsOf } from './hostile/run-test-cases';
import { TestCase, TestCases } from './hostile/test-cases';

/** A place at which users pass a struct. */
export interface Usage {
  readonly path: string;
  /** The props that the struct always has there. */
  readonly given: object;
  /** Creates the constructs, with additional props in the struct. */
  readonly build: (chart: Chart, props: any) => unknown;
}

/** Usages of structs for which generated values aren't valid, or have no effect. */
const HANDWRITTEN: [struct: string, build: Usage['build'], given?: object][] = [
  ['AdoptedClaim', (chart, props) => aStatefulApp(chart, {
    podManagementPolicy: PodManagementPolicy.ORDERED_READY,
    adopt: { podLabels: { app: 'queue' }, headlessService: 'members', claims: [{ name: 'data', ...props }] },
  })],
  ['AwsEbsAttributes', (chart, props) =>
    aDatabase(chart, { storage: { size: Size.gibibytes(50), volumeAttributes: VolumeAttributesClass.awsEbs({ iops: 4000, ...props }) } })],
  ['BackupJobSpec', (chart, props) => aCluster({ backup: { store: aStore() } }, { ...MINIMAL, backupJob: { command: ['backup'], ...props } }, chart)],
  ['BackupRetention', (chart, retention) => aCluster({ backup: { store: aStore(), retention } }, undefined, chart)],
  ['BackupSpec', (chart, props) => aCluster({ backup: { store: aStore() } }, { ...MINIMAL, ...props }, chart)],
  ['ClusterBackup', (chart, props) => aCluster({ backup: { store: aStore(), ...props } }, undefined, chart)],
  ['RestoreDrill', (chart, drill) => aCluster({ backup: { store: aStore(), drill } }, undefined, chart)],
  ['RestoreSource', (chart, props) => aCluster({ restoreFrom: { store: aStore(), path: 'shop/old', ...props } }, undefined, chart)],
  ['S3StoreProps', (chart, props) => aCluster({ backup: { store: aStore(props) } }, undefined, chart)],
  ['ScratchStorage', (chart, scratchStorage) => aCluster({ backup: { store: aStore(), scratchStorage } }, undefined, chart)],
  ['SnapshotDrill', (chart, drill) =>
    aStatefulApp(chart, { backup: { store: BackupStore.snapshots(), drill: { command: ['check'], ...drill } } })],
  ['EngineSpec', (chart, props) => aBroker(chart, () => props)],
  ['EndpointLogin', (chart, login) => aWebApp(chart).connectTo(aBroker(chart, () => ({
    clientUri: 'memo://{username}:{password}@{host}',
    ports: [{ name: 'memo', port: 7070 }, { name: 'finder', port: 7071 }],
    endpoints: [{ suffix: 'client', ports: ['memo'] }, { suffix: 'finder', ports: ['finder'], login }],
  })).additionalEndpoint('finder'))],
  ['KeyValueSupport', (chart, keyValueSupport) => aKeyValueStore(chart, { engine: new MemoEngine(() => ({ keyValueSupport })) })],
  ['ValkeyEngineProps', (chart, props) => aKeyValueStore(chart, { engine: valkey(props) }), { version: ValkeyVersion.V9_1 }],
  ['ValkeyImageOptions', (chart, props) =>
    aKeyValueStore(chart, { engine: valkey({ image: ValkeyImage.of({ image: 'ghcr.io/acme/valkey:9.1.2', ...props }) }) })],
  ['RedisListProps', (chart, props) => aWorker(chart, {
    eventScaling: { maxReplicas: 5, triggers: [ScalingTrigger.redisListIn(aKeyValueStore(chart), { listName: 'mail', listLength: 5, ...props })] },
  })],
  ['LabelsProps', (chart, props) =>
    new NetworkPolicy(chart, 'policy', { name: 'api', labels: new Labels(chart, { instance: 'api', component: 'web', ...props }) })],
  ['PatchOptions', (chart, props) => Patch.of(aWebApp(chart).deployment).merge({ spec: { paused: true } }, props)],
  ['PatternDefaultsProps', (chart, props) => {
    PatternDefaults.of(chart).set({ imagePull: { secrets: ['registry'] }, ...props });
    aMigration(chart, { before: [aWebApp(chart)] }).connectTo(aDatabase(chart));
  }],
  ['QueueScaling', (chart, props) => {
    const broker = aBroker(chart, undefined, { engine: rabbitmq() });
    aWorker(chart, { queueScaling: { broker, queue: 'mail', messagesPerPod: 10, maxReplicas: 5, ...props } }).connectTo(broker);
  }],
];

const structNames = new WeakMap<object, string>();
const testCases = new TestCases(api, ({ fqn = '' }, valid) => {
  const values = api[fqn]?.datatype ? [valid()] : [];
  values.forEach((value) => structNames.set(value, api[fqn].name));
  return values;
});

/** The usages of all structs in an argument. A test case has one instance of its struct, which gets the additional props in place. */
function generated(list: TestCase[], use: (argument: any, path: string) => (chart: Chart) => unknown): [string, Usage][] {
  return list.map(({ path, make, hostile }) => {
    const struct = hostile as { [prop: string]: unknown };
    const given = { ...struct };
    const build = (chart: Chart, props: object) => {
      Object.keys(struct).forEach((name) => delete struct[name]);
      Object.assign(struct, given, props);
      return use(make(), path)(chart);
    };
    return [structNames.get(struct)!, { path, given, build }];
  });
}

const USAGES: [string, Usage][] = [
  ...constructs().flatMap((name) => generated(testCases.on(propsOf(name), name), (props, path) =>
    create(name, { ...DEPENDENCIES[path.split(/[.=[]/).slice(0, 2).join('.')], ...props, ...DEPENDENCIES[name] }))),
  ...methodArguments().flatMap(({ path, parameter, call }) =>
    generated(testCases.on(parameter, path), (argument) => call(argument, (other) => testCases.valid(other)))),
  ...testCases.props(api['cdk8s-patterns.EngineSpec']).flatMap((prop) =>
    generated(testCases.on(prop, `EngineSpec.${prop.name}`), (value) => (chart) =>
      aBroker(chart, () => ({ [prop.name]: value }), DEPENDENCIES[`EngineSpec.${prop.name}`]))),
  ...HANDWRITTEN.map(([struct, build, given = {}]): [string, Usage] => [struct, { path: struct, given, build }]),
];

export function usagesOf(struct: string): Usage[] {
  return USAGES.filter(([name]) => name === struct).map(([, usage]) => usage);
}
