import { Chart, Duration, Size } from 'cdk8s';
import { Construct } from 'constructs';
import { ImagePullPolicy } from '../../lib';
import { aChart, objectsOf, withoutDigest } from '../given';
import { identities, immutable, names, unsettled } from '../identities';
import { brokenReferences } from '../../lib/replicated/references';
import { KUBERNETES_MINORS, schemaErrors } from '../schemas/kubernetes-schema';
import { sampleOf } from '../sweep';
import { ENGINES } from './list';
import { MYSQL } from './mysql/sample';
import { POSTGRESQL } from './postgresql/sample';
import { RABBITMQ } from './rabbitmq/sample';
import { ClusterProps, EngineSample, SECRET, aCluster } from './sample';

/** Existing Secrets. */
const SECRETS = [SECRET];
const LONGEST = 40;

/** Later versions of any cluster. */
const CHANGED: [string, Partial<ClusterProps>][] = [
  ['number of members', { members: 5 }],
  ['size of members', { resources: { cpu: '2', memory: Size.gibibytes(8) } }],
  ['size of the Job', { credentialsResources: { cpu: '60m' } }],
  ['list of zones', { scheduling: { zones: ['a', 'b', 'c'] } }],
  ['pull policy', { imagePull: { policy: ImagePullPolicy.ALWAYS } }],
  ['partOf', { metadata: { partOf: 'site' } }],
  ['label', { metadata: { labels: { team: 'shop' } } }],
];

function changesOf(sample: EngineSample): [string, Partial<ClusterProps>][] {
  const durabilities = sample.engine().durabilities.map((durability): [string, Partial<ClusterProps>] => [`durability ${durability}`, { durability }]);
  return [...CHANGED, ...durabilities, ...sample.changed];
}

// never a sample: `-u` would delete the snapshots of the others
describe.each(ENGINES)('a cluster of $what', (sample) => {
  test('has these objects, names and construct ids', () => {
    expect(identities(aCluster(sample, aChart()))).toMatchSnapshot();
  });
});

describe.each(sampleOf(ENGINES, ENGINES.length))('a cluster of $what', (sample) => {
  const built = (props: Partial<ClusterProps> = {}, id?: string): any[] => objectsOf(aCluster(sample, aChart(), props, id));
  let variants: any[][];
  beforeAll(() => {
    variants = [{}, ...sample.changed.map(([, props]) => props)].map((props) => built(props));
  });

  test.each(sampleOf(changesOf(sample), 3))('can be updated with another %s without changes of names or immutable fields', (_, props) => {
    // a new member may have a Service of its own
    const updated = built(props).filter(({ kind, metadata }) => kind !== 'Service' || !/^orders-[34]$/.test(metadata.name));
    expect(immutable(updated)).toEqual(immutable(built()));
    expect(names(updated)).toEqual(names(built()));
  });

  test.each<[string, () => Construct]>([
    ['another chart', () => aChart('site')],
    ['a nested construct', () => new Construct(new Construct(aChart(), 'Backend'), 'Services')],
    ['an app with several charts', () => new Chart(aChart('everything'), 'shop', { namespace: 'shop' })],
  ])('has the same names and immutable fields in %s', (_, place) => {
    const there = objectsOf(aCluster(sample, place()));
    // the ConfigMaps of programs belong to their chart
    expect(names(there).map(withoutDigest)).toEqual(names(built()).map(withoutDigest));
    expect(immutable(there)).toEqual(immutable(built()));
  });

  test('is the same object with another construct id and the same name', () => {
    expect(immutable(built({ name: 'orders' }, 'Cluster'))).toEqual(immutable(built()));
  });

  test('refers only to existing objects and contains no passwords', () => {
    changesOf(sample).forEach(([, props]) => expect(brokenReferences(built(props), { secrets: SECRETS })).toEqual([]));
  });

  test('is deterministic, also when synthesized twice', () => {
    const cluster = aCluster(sample, aChart());
    const first = JSON.stringify(objectsOf(cluster));
    expect(JSON.stringify(objectsOf(cluster))).toBe(first);
    expect(JSON.stringify(built())).toBe(first);
  });

  test.each(KUBERNETES_MINORS)('is valid for Kubernetes %s', (minor) => {
    expect(variants.flat().flatMap((object) => schemaErrors(object, minor))).toEqual([]);
  });

  test('sets all fields whose defaults an apply wouldn\'t update', () => {
    expect(variants.flatMap((objects) => unsettled(objects))).toEqual([]);
  });

  test('the probes of its controller have a timeout for slow nodes', () => {
    const containers = built().filter(({ kind }) => kind === 'Deployment').flatMap(({ spec }) => spec.template.spec.containers);
    const probes = containers.flatMap(({ livenessProbe, readinessProbe }: any) => [livenessProbe, readinessProbe]);
    expect(probes.filter(({ timeoutSeconds }: any) => timeoutSeconds < 10)).toEqual([]);
  });

  test('has valid names for the longest cluster name', () => {
    const objects = built(sample.withLongestName, 'n'.repeat(LONGEST));
    const volumes = objects.flatMap(({ spec }) => spec?.template?.spec?.volumes ?? []).map((volume: any) => volume.name);
    const labels = objects.flatMap(({ metadata }) => Object.values<string>(metadata.labels ?? {}));
    const short = objects.filter(({ kind }) => kind !== 'ConfigMap').map(({ metadata }) => metadata.name);
    expect([...short, ...volumes, ...labels].filter((one) => one.length > 63)).toEqual([]);
  });
});

test.each([POSTGRESQL, MYSQL, RABBITMQ])('a member of $what that waits an hour for the API server, its volume or other members isn\'t restarted', (sample) => {
  const [{ startupProbe }] = objectsOf(aCluster(sample, aChart())).find(({ kind }) => kind === 'StatefulSet').spec.template.spec.containers;
  expect(startupProbe.periodSeconds * startupProbe.failureThreshold).toBeGreaterThan(Duration.hours(1).toSeconds());
});
