import { ApiObject, Chart, JsonPatch } from 'cdk8s';
import { EngineSpec, MessageBroker, Probe } from '../../lib';
import { aBroker, aDatabase, objectsOf, aLenientChart } from '../given';

/** The errors of the synthesis of a broker with this engine spec. */
function errorsOf(spec: Partial<EngineSpec>, change: (broker: MessageBroker) => void = () => undefined): string[] {
  return errorsIn((chart) => change(aBroker(chart, () => spec)));
}

function errorsIn(build: (chart: Chart) => unknown): string[] {
  const chart = aLenientChart();
  build(chart);
  try {
    objectsOf(chart);
    return [];
  } catch (error) {
    return (error as Error).message.split('\n  ').slice(1);
  }
}

const FOLDER = { name: 'settings', path: '/etc/memo', files: { 'memo.conf': 'a', 'start.py': 'print()' } };
const LABELLING = { resource: 'pods', verbs: ['patch'] };

describe('rules for all engines', () => {
  test('accept a valid engine', () => {
    expect(errorsOf({})).toEqual([]);
  });

  test('reject two Services with the same selector', () => {
    expect(errorsOf({ endpoints: [{ suffix: 'client', ports: ['memo'] }, { suffix: 'all', ports: ['memo'] }] })).toEqual([
      '[shop/events] the endpoints \'client\' and \'all\' select the same members: give them different roleLabels, or leave one of them out',
    ]);
  });

  test('accept two Services with different ports for the same members', () => {
    const ports = [{ name: 'memo', port: 7070 }, { name: 'page', port: 7071 }];
    expect(errorsOf({ ports, endpoints: [{ suffix: 'client', ports: ['memo'] }, { suffix: 'page', ports: ['page'] }] })).toEqual([]);
  });

  test.each<[string, Partial<EngineSpec>]>([
    ['members', { rights: [LABELLING] }],
    ['the controller', { controller: { programs: { 'engine.py': '' }, rights: [LABELLING] } }],
  ])('role labels require permission to patch pods, which %s may have', (_, spec) => {
    const endpoints = [{ suffix: 'leader', ports: ['memo'], roleLabels: { role: 'leader' } }];
    expect(errorsOf({ endpoints, ...spec })).toEqual([]);
    expect(errorsOf({ endpoints, rights: [{ resource: 'pods', verbs: ['get'] }] })).toEqual([
      '[shop/events] the endpoint \'leader\' selects members with role=leader, and neither they nor the controller may label pods: add a right to patch pods, or leave roleLabels out',
    ]);
  });

  test('require that reloadable files exist', () => {
    expect(errorsOf({ folder: { ...FOLDER, reloadable: ['memo.cfg'] } })).toEqual([
      '[shop/events] folder.reloadable has \'memo.cfg\', and the folder has only memo.conf, start.py: correct the name, or add the file',
    ]);
  });

  test.each<[string, Partial<EngineSpec>, string]>([
    ['command', { command: ['python3', '/etc/memo/start.py'] }, 'python3'],
    ['preStop', { preStop: ['perl', '/etc/memo/start.py', 'stop'] }, 'perl'],
  ])('require the interpreter of %s in the members\' image', (prop, spec, interpreter) => {
    const image = 'registry.example.com/memo:1.2.0';
    expect(errorsOf({ folder: FOLDER, ...spec })).toEqual([
      `[shop/events] ${prop} runs /etc/memo/start.py by '${interpreter}' in ${image}, and tools say that docker.io/library/python:3.15.3-alpine3.25 has python3: give tools with the members' image and its interpreter`,
    ]);
    expect(errorsOf({ folder: FOLDER, tools: { image, user: 10_002, interpreter: [interpreter] }, ...spec })).toEqual([]);
  });

  test.each<[string, Partial<EngineSpec>]>([
    ['command', { command: ['/etc/memo/begin.py'] }],
    ['preStop', { preStop: ['/etc/memo/begin.py'] }],
    ['readiness', { readiness: Probe.exec(['/etc/memo/begin.py']) }],
    ['the command of backup', { sidecars: [{ name: 'backup', command: ['sh', '/etc/memo/begin.py'] }] }],
  ])('require the file that %s refers to', (prop, spec) => {
    expect(errorsOf({ folder: FOLDER, ...spec })).toContain(
      `[shop/events] ${prop} names /etc/memo/begin.py, which isn't in the folder (memo.conf, start.py): correct the name, or add the file`);
  });

  test('require that derived names fit with the longest cluster name', () => {
    expect(errorsOf({ endpoints: [{ suffix: 's'.repeat(23), ports: ['memo'] }] })).toEqual([
      `[shop/events] the endpoint's suffix '${'s'.repeat(23)}' must have at most 22 characters, so that the Service's name fits with any cluster name: use a shorter one`,
    ]);
  });

  test('reject the update strategy OnDelete without a controller', () => {
    const patch = (broker: ApiObject) => broker.addJsonPatch(JsonPatch.replace('/spec/updateStrategy/type', 'OnDelete'));
    expect(errorsOf({}, (broker) => patch(broker.statefulSet))).toEqual([
      '[shop/events] the StatefulSet\'s update strategy is OnDelete, and there is no controller that would delete pods: the members would never be updated, so leave the patch out',
    ]);
    expect(errorsIn((chart) => patch(aDatabase(chart).statefulSet))).toEqual([]);
  });

  test('reject a service account token without permissions', () => {
    const patch = (broker: MessageBroker) => broker.statefulSet.addJsonPatch(JsonPatch.replace('/spec/template/spec/automountServiceAccountToken', true));
    expect(errorsOf({}, patch)).toEqual(['[shop/events] the members\' pods mount a token, and they have no rights: add rights to the engine, or leave the patch out']);
    expect(errorsOf({ rights: [LABELLING] }, patch)).toEqual([]);
  });

  test('report all errors at once', () => {
    expect(errorsOf({
      endpoints: [{ suffix: 'client', ports: ['memo'] }, { suffix: 'all', ports: ['memo'] }], folder: { ...FOLDER, reloadable: ['other'] },
    })).toHaveLength(2);
  });
});
