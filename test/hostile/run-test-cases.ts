import { ApiObject, Size } from 'cdk8s';
import type { Chart } from 'cdk8s';
import * as library from '../../lib';
import { aCluster, aStore } from '../backup/given';
import { MemoEngine } from '../engines/memo';
import { aBroker, aDatabase, aKeyValueStore, aLenientChart, aStatefulApp, aWebApp, objectsOf } from '../given';
import { anOperatorDatabase } from '../replicated/cloudnative-pg/given';
import { IS_FULL, sampleOf } from '../sweep';
import { Value, assembly } from './assembly';
import { TestCase, TestCases } from './test-cases';
import { APPS, problemWith } from './problems';

/** `HOSTILE=1` tests all values, which takes many minutes. `npm run test:all` tests every 61st one. */
const STRIDE = Number(process.env.HOSTILE ?? (IS_FULL ? 61 : 997));
/** The same for types that are covered at another place. */
const STRIDE_COVERED = STRIDE === 1 ? 1 : 8 * STRIDE - 1;

/**
 * Values that aren't part of the output, or in another format: reasons, names of external hosts, CPU in millicores, binding entries of variables,
 * local paths, templates, the extensions that an image has, and facts of an engine that the test has no client or controller for.
 */
const NOT_RENDERED = /FileSource\.local|compose\(template\)|\.noSecrets|Connection\.(external|pods)\(props\)\.host|\.cpu(Limit)?$|options\.env\[\]|\.restartFor$|\.readAnew|\.reloadable|\.reservedConfigMaps|\.clientEntries|\.connections|\.panels|\.userName$|\.storage\.drivers|\.minCpuFor|Image\.of\(options\)\.extensions\[\]|ClusterFacts\./;
/** The same for the keys of a Secret that is used whole, a path that is split, millicores, and controllers without a route or target. */
const NOT_RENDERED_HERE = /nodePublishSecret=.*\(keys\)|^CloudNativePgDatabase\.(backup|restoreFrom)\.path$|\.(min|max)Cpu$|eventScaling\.keda=|\(facts\)\.(gateway|ingress)Controller=/;
/** The same for the parts of a connection that only its binding and the client's NetworkPolicy have. */
const NOT_FOR_TRIGGERS = /redisListIn\(store\)=Connection\.redis\(props\)\.(name|entries|pods|cidrs)\b/;

export const api = assembly();
const testCases = new TestCases(api);
const WITH_CLAIM = { volumes: { '/data': library.Volume.perPod(Size.gibibytes(1)) } };
/** Props that a prop, or all props of a construct, depend on. */
export const DEPENDENCIES: { [path: string]: object } = {
  'StatelessWebApp.autoscaling': { resources: { cpu: '500m' } }, 'StatelessWebApp.volumes': { replicas: 1, rollout: library.Rollout.recreate() },
  'StatefulApp': { health: library.Health.none('a test') }, 'StatefulApp.adopt': { podManagementPolicy: library.PodManagementPolicy.ORDERED_READY },
  'StatefulApp.backup': WITH_CLAIM, 'StatefulApp.restoreFrom': WITH_CLAIM,
  'AppConfig': { files: { '/etc/a': library.FileSource.text('a') } },
  'EngineSpec.backup': { backup: { store: aStore() } }, 'EngineSpec.metrics': { metrics: library.Metrics.prometheus() },
};

/** Constructs that have no output of their own. */
const WITH_CONSUMER: { [name: string]: (chart: Chart, props: any) => unknown } = {
  Migration: migration,
  FolderBackup: (chart, props) => new library.FolderBackup(chart, 'backup', props?.backup === undefined || props.folder !== undefined
    ? props
    : { ...props, folder: new library.PersistentFolder(chart, 'uploads', { size: Size.gibibytes(1) }) }),
  AppConfig: (chart, props) => aWebApp(chart, { config: [new library.AppConfig(chart, 'settings', props)] }),
};

/** The construct for testing the props of ProgramProps, which all apps share. */
const REPRESENTATIVE = 'StatelessWebApp';
/** Props of ProgramProps that are also tested with another construct. */
const ALSO_TESTED = ['StatefulApp.volumes'];
const programProps = testCases.props(Object.values(api).find(({ name }) => name === 'ProgramProps')!).map(({ name }) => name);

/** A migration with a database and an app that waits for it. */
function migration(chart: Chart, props: any): unknown {
  const { before = [aWebApp(chart)] } = props ?? {};
  const withApp = props?.image === undefined ? props : { ...props, before };
  const construct = new library.Migration(chart, 'migrate', withApp);
  construct.connectTo(aDatabase(chart));
  return construct;
}

/** All public constructs. */
export function constructs(): string[] {
  return Object.values(api).filter(({ kind, abstract, initializer }) => kind === 'class' && !abstract && initializer?.parameters?.[2]?.name !== undefined)
    .map(({ name }) => name);
}

/** The type of a construct's props. */
export function propsOf(name: string): Value {
  return Object.values(api).find((declaration) => declaration.name === name)!.initializer!.parameters![2];
}

/** Creates a construct, and the constructs that its props need to be part of the output. */
export const create = (name: string, props: any) => (chart: Chart): unknown =>
  WITH_CONSUMER[name]?.(chart, props) ?? new (library as any)[name](chart, name === 'ReplicatedDatabase' ? 'orders' : 'api', props);

/** Tests the props of a construct. `otherProps` has its other props, if valid values by type aren't enough. */
export function testConstruct(name: string, otherProps: object = {}, skipped: string[] = []): void {
  const props = propsOf(name);
  const isTested = (prop: string) => name === REPRESENTATIVE || !programProps.includes(prop) || ALSO_TESTED.includes(`${name}.${prop}`);
  const tested = testCases.props(api[props.type.fqn!]).filter((one) => isTested(one.name) && !skipped.includes(one.name));
  for (const prop of sampleOf(tested, 11)) {
    test(`${name}.${prop.name} is rejected with a proper error, or part of the output`, () => {
      const path = `${name}.${prop.name}`;
      const valid = { ...testCases.valid(props), ...DEPENDENCIES[name], ...DEPENDENCIES[path], ...otherProps };
      expect(check(casesOf(prop, path), (value) => create(name, { ...valid, [prop.name]: value }))).toEqual([]);
    });
  }

  test(`${name} rejects values that aren't props`, () => {
    expect(check(casesOf({ ...props, type: { primitive: 'any' } }, name), (value) => create(name, value))).toEqual([]);
  });
}

/** Tests a prop of backups with an engine that supports all stores and options. */
export function testBackupProp(name: string): void {
  const prop = testCases.props(api[propsOf('ReplicatedDatabase').type.fqn!]).find((one) => one.name === name)!;
  const build = (value: any) => (chart: Chart) => aCluster({ [name]: value }, undefined, chart);
  test(`${name} is rejected with a proper error, or part of the output`, () => {
    expect(() => objectsOf(build(testCases.valid(prop))(aLenientChart()))).not.toThrow();
    expect(check(casesOf(prop, `ReplicatedDatabase.${name}`), build)).toEqual([]);
  });
}

/** Tests the result of an engine's `bind`. `valid` returns its other fields. */
export function testEngineSpec(valid: (cluster: library.ClusterFacts) => Partial<library.EngineSpec>): void {
  const spec = Object.values(api).find(({ name }) => name === 'EngineSpec')!;
  for (const prop of sampleOf(testCases.props(spec), 11)) {
    test(`EngineSpec.${prop.name} is rejected with a proper error, or part of the output`, () => {
      const build = (value: any) => (chart: Chart) =>
        aBroker(chart, (cluster) => ({ ...valid(cluster), [prop.name]: value }), DEPENDENCIES[`EngineSpec.${prop.name}`]);
      expect(check(casesOf(prop, `EngineSpec.${prop.name}`), build)).toEqual([]);
    });
  }

  test('a result of bind that isn\'t an EngineSpec is rejected', () => {
    const build = (value: any) => (chart: Chart) => aBroker(chart, undefined, { engine: Object.assign(new MemoEngine(), { bind: () => value }) });
    expect(check(casesOf({ name: 'answer', type: { primitive: 'any' } }, 'bind'), build)).toEqual([]);
  });
}

/** The ClusterFacts that the engine of a broker receives. */
function clusterFactsOf(chart: Chart): library.ClusterFacts {
  let facts: library.ClusterFacts;
  aBroker(chart, (cluster) => {
    facts = cluster;
    return {};
  });
  return facts!;
}

/** Constructs with pods, volumes and access to the API server. */
function createWorkloads(chart: Chart): void {
  aWebApp(chart);
  aDatabase(chart);
  aBroker(chart, () => ({ rights: [{ resource: 'pods', verbs: ['get'] }] }));
}

/** Objects whose methods are tested, and constructs that show the effect. */
const TARGETS: [string, (chart: any) => any, ((chart: any) => void)?][] = [
  ['PatternDefaults', (chart) => library.PatternDefaults.of(chart), createWorkloads],
  ['StatelessWebApp', (chart) => aWebApp(chart)],
  ['ReplicatedDatabase', (chart) => aDatabase(chart, { pooler: {} })],
  ['CloudNativePgDatabase', (chart) => anOperatorDatabase(chart, { pooler: {} })],
  ['ReplicatedWorkload', (chart) => aDatabase(chart)],
  ['MessageBroker', (chart) => aBroker(chart, () => ({ clientUri: 'memo://{username}:{password}@{host}' }))],
  ['KeyValueStore', (chart) => aKeyValueStore(chart)],
  ['ClusterFacts', clusterFactsOf],
  ['StatefulApp', (chart) => aStatefulApp(chart)],
  ['NetworkPolicy', (chart) => aWebApp(chart).networkPolicy],
  ['ForeignWorkload', (chart) => library.ForeignWorkload.of(new ApiObject(chart, 'foreign', {
    apiVersion: 'v1', kind: 'Pod', metadata: { name: 'foreign', labels: { app: 'foreign' } }, spec: { containers: [{ name: 'main', image: 'ghcr.io/acme/api:1.4.2' }] },
  }))],
  ['ClusterDns', (chart) => {
    aWebApp(chart);
    return library.ClusterDns.of(chart);
  }],
];

/** An argument of a method, and how to call it. */
interface Call {
  readonly path: string;
  readonly parameter: Value;
  /** Calls the method on a new target. `valid` returns the other arguments. */
  readonly call: (value: unknown, valid: (other: Value) => unknown) => (chart: Chart) => void;
}

/** The arguments of all methods. */
export function methodArguments(): Call[] {
  return TARGETS.flatMap(([name, target, then]) => Object.values(api).find((declaration) => declaration.name === name)!.methods!
    .filter((method) => !method.static && method.parameters !== undefined)
    .flatMap((method) => method.parameters!.map((parameter, i): Call => ({
      path: `${name}.${method.name}(${parameter.name})`,
      parameter,
      call: (value, valid) => (chart) => {
        const values = method.parameters!.map((other, k) =>
          k === i ? value : other.optional ? undefined : other.name === 'target' ? aDatabase(chart, {}, 'stock') : valid(other));
        target(chart)[method.name](...values);
        then?.(chart);
      },
    }))));
}

/** Tests the arguments of methods. */
export function testMethods(): void {
  test.each(sampleOf(methodArguments(), 11))('$path is rejected with a proper error, or part of the output', ({ path, parameter, call }) => {
    expect(check(casesOf(parameter, path), (value) => call(value, (other) => testCases.valid(other)))).toEqual([]);
  });
}

function casesOf(value: Value, path: string): TestCase[] {
  return testCases.on(value, path, (i, covered) => i % (covered ? STRIDE_COVERED : STRIDE) === 0);
}

function check(list: TestCase[], build: (value: any) => (chart: any) => unknown): string[] {
  return list.flatMap(({ path, hostile, make }, i) => {
    const isRendered = ![NOT_RENDERED, NOT_RENDERED_HERE, NOT_FOR_TRIGGERS].some((pattern) => pattern.test(path));
    const wrong = problemWith(build(make()), hostile, isRendered, STRIDE === 1 ? APPS : [APPS[i % APPS.length]]);
    return wrong === undefined ? [] : [`${path} given ${describeValue(hostile)}: ${wrong}`];
  });
}

/** A readable form of a value. */
function describeValue(value: unknown): string {
  return typeof value === 'string' ? JSON.stringify(value.slice(0, 60)) : Object.prototype.toString.call(value) + String(typeof value === 'number' ? value : '');
}
