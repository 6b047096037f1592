import { ApiObject, Size } from 'cdk8s';
import type { Chart } from 'cdk8s';
import {
  BrokerEngine, DatabaseEngine, ForeignWorkload, Labels, MysqlImage, MysqlVersion, Patch, RabbitmqImage, RabbitmqVersion, UpdateStrategy,
  ValkeyImage, VolumeAttributesClass,
} from '../../lib';
import { STRUCTS } from '../../lib/core/structs';
import { aBroker, aDatabase, aKeyValueStore, aLenientChart, aStatefulApp, aWebApp, objectsOf, valkey, warningsOf } from '../given';
import { sampleOf, testIfFull } from '../sweep';
import { TestCase, TestCases } from './test-cases';
import { DEPENDENCIES, api, methodArguments, constructs, create, propsOf } from './run-test-cases';

const UNKNOWN = 'nonsense';
/** The structs that rejected the unknown prop. */
const reported = new Set<string>();
const names = new WeakMap<object, string>();
/** Test cases with an unknown prop in each struct of the public API. */
const testCases = new TestCases(api, ({ fqn = '' }, valid) => {
  if (!api[fqn]?.datatype) {
    return [];
  }
  const hostile = { ...valid(), [UNKNOWN]: 1 };
  names.set(hostile, api[fqn].name);
  return [hostile];
});

const unknown: any = { [UNKNOWN]: 1 };
/** Structs that need a special setup. */
const SPECIAL_SETUPS: [string, (chart: Chart) => unknown][] = [
  ['AwsEbsAttributes', (chart) => aDatabase(chart, { storage: { size: Size.gibibytes(1), volumeAttributes: VolumeAttributesClass.awsEbs({ iops: 4000, ...unknown }) } })],
  ['EngineSpec', (chart) => aBroker(chart, () => unknown)],
  ['ForeignWorkloadOptions', (chart) => ForeignWorkload.of(new ApiObject(chart, 'foreign', {
    apiVersion: 'v1', kind: 'Pod', metadata: { labels: { app: 'a' } }, spec: { containers: [{ name: 'a', image: 'a:1' }] },
  }), unknown)],
  ['LabelsProps', (chart) => new Labels(chart, { instance: 'api', component: 'web', ...unknown })],
  ['MysqlImageOptions', (chart) => aDatabase(chart, { engine: DatabaseEngine.mysql({ version: MysqlVersion.V8_4, image: MysqlImage.of({ image: 'a:1', ...unknown }) }) })],
  ['PatchOptions', (chart) => Patch.of(aWebApp(chart).deployment).merge({}, unknown)],
  ['RabbitmqImageOptions', (chart) => aBroker(chart, undefined, { engine: BrokerEngine.rabbitmq({ version: RabbitmqVersion.V4_2, image: RabbitmqImage.of({ image: 'a:1', ...unknown }) }) })],
  ['RollingUpdateOptions', (chart) => aStatefulApp(chart, { updateStrategy: UpdateStrategy.rolling(unknown) })],
  ['ValkeyImageOptions', (chart) => aKeyValueStore(chart, { engine: valkey({ image: ValkeyImage.of({ image: 'a:1', ...unknown }) }) })],
];
/** Base structs, and structs that the library returns. */
const NEVER_PASSED = [
  'BackupFacts', 'BackupLocation', 'BackupSchedule', 'BindingOptions', 'ClientAccount', 'ExplainedValue', 'HttpRouting', 'JobProps', 'KedaScaling',
  'ObjectStoreProps', 'ProgramProps', 'ReplicatedWorkloadOptions', 'ReplicatedWorkloadProps',
  'RestoreFacts', 'ScalingBehavior', 'ServiceConnectionProps', 'StorageClassOptions',
];

/** The paths at which the prop was accepted. A case may be invalid for another reason. */
function accepted(list: TestCase[], build: (value: any, path: string) => (chart: Chart) => unknown): string[] {
  return sampleOf(list, 17).filter(({ path, make, hostile }) => {
    const chart = aLenientChart();
    try {
      warningsOf(() => [build(make(), path)(chart), objectsOf(chart)]);
      return true;
    } catch (error) {
      if (isReport(String(error))) reported.add(names.get(hostile as object)!);
      return String(error).includes(UNKNOWN) && !isReport(String(error));
    }
  }).map(({ path }) => path);
}

const isReport = (line: string) => line.includes(`unknown prop '${UNKNOWN}'`);

describe('an unknown prop', () => {
  test.each(sampleOf(constructs(), 2))('is rejected by %s at any depth', (name) => {
    const otherProps = (path: string) => ({ ...DEPENDENCIES[name], ...DEPENDENCIES[path.split(/[.=[]/).slice(0, 2).join('.')] });
    expect(accepted(testCases.on(propsOf(name), name), (props, path) => create(name, { ...otherProps(path), ...props }))).toEqual([]);
  });

  test.each(sampleOf(methodArguments(), 5).map((call) => [call.path, call] as const))('is rejected by %s at any depth', (path, { parameter, call }) => {
    expect(accepted(testCases.on(parameter, path), (value) => call(value, (other) => testCases.valid(other)))).toEqual([]);
  });

  test('is rejected in the result of Engine.bind at any depth', () => {
    const spec = Object.values(api).find(({ name }) => name === 'EngineSpec')!;
    const list = testCases.props(spec).flatMap((prop) => testCases.on(prop, prop.name)
      .map((testCase) => ({ ...testCase, make: () => ({ [prop.name]: testCase.make() }) })));
    expect(accepted(list, (value) => (chart) => aBroker(chart, () => value, DEPENDENCIES[`EngineSpec.${Object.keys(value)[0]}`]))).toEqual([]);
  });

  test.each(SPECIAL_SETUPS)('is rejected by %s', (name, build) => {
    const chart = aLenientChart();

    expect(() => [build(chart), objectsOf(chart)]).toThrow(`unknown prop '${UNKNOWN}'`);
    reported.add(name);
  });

  testIfFull('is rejected by each struct that users pass', () => {
    expect(Object.values(api).filter(({ name, datatype }) => datatype && !reported.has(name)).map(({ name }) => name)).toEqual(NEVER_PASSED);
  });
});

describe('STRUCTS', () => {
  test('has the props of the public API', () => {
    const known = Object.values(api).filter(({ datatype }) => datatype)
      .map((declaration) => [declaration.name, testCases.props(declaration).map(({ name }) => name).sort()]);
    expect(Object.fromEntries(Object.entries(STRUCTS).map(([name, { props }]) => [name, [...props].sort()]))).toEqual(Object.fromEntries(known));
  });
});
