import { existsSync, readdirSync } from 'fs';
import { join } from 'path';
import { parseAllDocuments } from 'yaml';
import { ENGINES } from '../e2e/engines/list';
import { LOAD_LABELS } from '../e2e/helpers/load';
import { sampleOf } from '../sweep';

const E2E = join(__dirname, '../e2e');
const objectsOf = (manifests: string): any[] => parseAllDocuments(manifests).map((document) => document.toJS());
const warn = jest.spyOn(console, 'warn').mockImplementation();
const SAMPLE = sampleOf(Object.entries(ENGINES), 3);

describe.each(SAMPLE)('engine of the end-to-end tests: %s', (_name, engine) => {
  const objects = objectsOf(engine.synth({ members: 5, memoryMi: 1234, storageClass: 'power' }));
  const named = (kind: string, object: string): any => objects.find(({ kind: k, metadata }) => k === kind && metadata.name === object);
  const members = named('StatefulSet', engine.cluster);

  test('has the StatefulSet, Services and Deployments that it names', () => {
    const { service, port } = engine.clients;
    expect(engine.deployments.filter((deployment) => !named('Deployment', deployment))).toEqual([]);
    expect(named('Service', engine.replicas)).toBeDefined();
    expect(named('Service', service).spec.ports.map((one: { port: number }) => one.port)).toContain(port);
    expect(members.spec.template.metadata.labels).toMatchObject({ 'app.kubernetes.io/instance': engine.cluster, 'app.kubernetes.io/component': engine.component });
  });

  test('applies the options of a scenario to its members', () => {
    const { replicas, template, volumeClaimTemplates: [claim] } = members.spec;
    expect({ replicas, memory: template.spec.containers[0].resources.limits.memory, name: claim.metadata.name, storage: claim.spec.storageClassName })
      .toEqual({ replicas: 5, memory: '1234Mi', name: 'data', storage: 'power' });
  });

  test('allows connections from the load, and applies the changes of mutation tests', () => {
    const policies = objects.filter(({ kind, spec }) => kind === 'NetworkPolicy' && JSON.stringify(spec).includes(JSON.stringify(LOAD_LABELS)));
    expect(policies.map(({ metadata }) => metadata.name)).toContain(engine.cluster);
    expect(engine.synth({ change: (object) => { object.metadata.labels = { changed: 'yes' }; } })).toContain('changed: "yes"');
  });

  test('has a driver, and its last change restores the defaults', () => {
    const { driver } = engine.clients;
    expect([driver, existsSync(join(E2E, 'load', `${driver}.js`))]).toEqual([driver, true]);
    expect(engine.changes.at(-1)!.manifests()).toBe(engine.synth({}));
    expect(new Set(engine.changes.map((change) => change.manifests())).size).toBe(engine.changes.length);
  });

  test('skips only scenarios that exist', () => {
    const files = [E2E, join(E2E, 'operations')].flatMap((folder) => readdirSync(folder));
    const scenarios = files.filter((file) => file.endsWith('.test.ts')).map((file) => file.split(/[-.]/)[0]);
    expect(scenarios).toEqual(expect.arrayContaining(Object.keys(engine.skips)));
  });
});

test('the examples warn only of missing backups, and of a broker that has one member by default', () => {
  const expected = SAMPLE.filter(([name]) => name === 'rabbitmq')
    .map(() => expect.stringMatching(/^warning: \[pipeline\/orders\] it has one member, so it isn't replicated/));
  expect([...new Set(warn.mock.calls.flat())].filter((line) => !line.includes('missing-backup'))).toEqual(expected);
});
