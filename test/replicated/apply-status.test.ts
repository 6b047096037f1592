import { ApiObject, JsonPatch, Size } from 'cdk8s';
import { Metrics, ReplicatedWorkload } from '../../lib';
import { selects } from '../../lib/analysis/objects';
import { aStore } from '../backup/given';
import { ENGINES } from '../engines/list';
import { ClusterProps, aCluster } from '../engines/sample';
import { aChart, aDatabase, aWebApp, objectsOf } from '../given';

const DECLARED = 'cdk8s-patterns/declared';
const WAVE = 'argocd.argoproj.io/sync-wave';
const size = Size.gibibytes(50);

function controllerOf(cluster: ReplicatedWorkload): any {
  return objectsOf(cluster).find(({ kind, metadata }) => kind === 'Deployment' && /-(controller|expansion)$/.test(metadata.name));
}

/** Returns the digest of the StatefulSet, which the controller must have too. */
function digestOf(cluster: ReplicatedWorkload): string | undefined {
  const digest = cluster.statefulSet.toJson().metadata.annotations?.['cdk8s-patterns/declaration'];
  expect(controllerOf(cluster)?.spec.template.metadata.annotations[DECLARED]).toBe(digest);
  return digest;
}

describe.each(ENGINES.map((engine) => [engine.what, engine] as const))('tools can wait for an apply of %s', (_, engine) => {
  const create = (props: Partial<ClusterProps> = {}) => aCluster(engine, aChart(), props);

  test('by a new pod of the controller, or by the rolling update of the StatefulSet', () => {
    const isOnDelete = create().statefulSet.toJson().spec.updateStrategy.type === 'OnDelete';
    const digests = [{}, {}, { resources: { cpu: '64' } }, { members: 5 }].map((props) => digestOf(create(props)));

    expect(new Set(digests.filter(Boolean)).size).toBe(isOnDelete ? 3 : 0);
  });

  test('that only expands the volumes', () => {
    const [before, after] = [60, 70].map((to) => create({ storage: { size, expansion: { size: Size.gibibytes(to) } } }));

    expect(digestOf(after)).not.toBe(digestOf(before));
  });
});

describe('the digest of an apply', () => {
  const reloadable = (database: ReplicatedWorkload) => database.node.findChild('ConfigMap') as ApiObject;

  test.each<[string, (database: ReplicatedWorkload) => void]>([
    ['a patch of the members', ({ statefulSet }) => statefulSet.addJsonPatch(JsonPatch.add('/spec/template/spec/schedulerName', 'other'))],
    ['a patch of a reloadable file', (database) => reloadable(database).addJsonPatch(JsonPatch.add('/data/other', 'content'))],
  ])('changes with %s', (_, change) => {
    const database = aDatabase(aChart());
    const before = digestOf(database);

    change(database);

    expect(digestOf(database)).not.toBe(before);
  });

  test('changes with another database, which changes no member', () => {
    const [one, two] = [['a'], ['a', 'b']].map((names) => aDatabase(aChart(), { databases: names.map((name) => ({ name })) }));

    expect(digestOf(two)).not.toBe(digestOf(one));
  });

  test('doesn\'t change with a new client, whose release must not wait for the database', () => {
    const chart = aChart();
    const database = aDatabase(chart);
    const before = digestOf(database);

    aWebApp(chart).connectTo(database);

    expect(digestOf(database)).toBe(before);
  });
});

describe('a controller that isn\'t ready yet', () => {
  test('has no progress deadline', () => {
    expect(controllerOf(aDatabase(aChart())).spec.progressDeadlineSeconds).toBe(2 ** 31 - 1);
  });

  test('is scraped, because PodMonitors select it and no Service does', () => {
    const database = aDatabase(aChart(), { metrics: Metrics.prometheus(), backup: { store: aStore() } });
    const { labels } = controllerOf(database).spec.template.metadata;
    const selecting = objectsOf(database)
      .filter(({ kind }) => ['Service', 'PodMonitor'].includes(kind))
      .filter(({ spec: { selector } }) => selects({ matchLabels: selector.matchLabels ?? selector }, labels));

    expect(selecting.map(({ kind }) => kind)).toEqual(['PodMonitor', 'PodMonitor']);
  });

  test('blocks no wave of Argo CD before that of its members', () => {
    const database = aDatabase(aChart());

    database.statefulSet.metadata.addAnnotation(WAVE, '2');

    expect(controllerOf(database).metadata.annotations[WAVE]).toBe('2');
  });
});
