import * as fc from 'fast-check';
import { capacityOf, pendingPods, sumOf } from '../../../lib/analysis/capacity';
import { diagramOf, toMermaid } from '../../../lib/analysis/diagram';
import { ClusterOptions, topologyOf } from '../../../lib/analysis/topology';
import { folderWith } from '../../cli/invoke';
import { HOST, ZONE, aClaim, aService, aStore, aWorkload, anObject, apart, mounting, run, spread } from './given';

const GI = 1024 ** 3;
const capacity = (objects: any[], options?: ClusterOptions) => capacityOf(topologyOf(objects, options));
const cpu = (request: unknown) => ({ resources: { requests: { cpu: request } } });
const sidecar = { ...cpu(1), restartPolicy: 'Always' };
const scaleTargetRef = { kind: 'Deployment', name: 'a' };
const ownedBy = (kind: string, object: any, name = 'a') => ({ ...object, metadata: { ...object.metadata, ownerReferences: [{ kind, name }] } });
const prices = (content: string) => `--prices=${folderWith({ 'prices.yaml': content })}/prices.yaml`;

describe('capacity', () => {
  test.each<[string, object, number, object?]>([
    ['containers', { containers: [cpu('100m'), cpu(0.2)] }, 300],
    ['only a limit', { containers: [{ resources: { limits: { cpu: 2 } } }] }, 2000],
    ['an init container after a sidecar', { containers: [cpu(1)], initContainers: [sidecar, cpu(3)] }, 4000],
    ['an init container before a sidecar', { containers: [cpu(1)], initContainers: [cpu(3), sidecar] }, 3000],
    ['a sidecar', { containers: [cpu(1)], initContainers: [sidecar] }, 2000],
    ['requests of the pod', { containers: [cpu(1)], ...cpu(5) }, 5000],
    ['overhead', { containers: [cpu(1)], runtimeClassName: 'vm' }, 1250, { ...anObject('RuntimeClass', 'vm'), overhead: { podFixed: { cpu: '250m' } } }],
    ['a LimitRange', { containers: [{}, cpu(1)] }, 1500, anObject('LimitRange', 'l', { limits: [{ type: 'Container', default: { cpu: '500m' } }] })],
  ])('has the scheduler\'s request of a pod with %s', (...[, pod, millicores, other = []]) => {
    expect(capacity([aWorkload('a', { pod })].concat(other)).total.cpuRequests).toBe(millicores);
  });

  test.each<[string, any[], number, number]>([
    ['a Deployment', [aWorkload('a', { replicas: 5 })], 5, 7],
    ['Recreate', [aWorkload('a', { strategy: { type: 'Recreate' } })], 1, 1],
    ['an autoscaler', [aWorkload('a'), anObject('HorizontalPodAutoscaler', 'h', { scaleTargetRef, minReplicas: 2, maxReplicas: 8 })], 2, 10],
    ['KEDA', [aWorkload('a'), anObject('ScaledObject', 'h', { scaleTargetRef, maxReplicaCount: 4 }, 'keda.sh/v1alpha1')], 0, 5],
    ['a DaemonSet', [aWorkload('a', { kind: 'DaemonSet' })], 3, 3],
    ['a CronJob', [anObject('CronJob', 'a', { jobTemplate: aWorkload('a', { parallelism: 4, completions: 2 }) })], 0, 2],
    ['Jobs with one generateName', Array(2).fill({ ...aWorkload('a', { kind: 'Job' }), metadata: { generateName: 'a-' } }), 0, 2],
    ['a repeated object', [aStore('x', 2), aStore('x', 3)], 3, 3],
    ['a Deployment with its ReplicaSet', [aWorkload('a'), { ...aWorkload('a', { kind: 'ReplicaSet' }), metadata: { name: 'a-1', ownerReferences: [scaleTargetRef] } }], 1, 2],
  ])('counts the pods of %s, and their peak', (_, objects, pods, peak) => {
    expect(capacity(objects)).toMatchObject({ total: { pods }, peak: { pods: peak } });
  });

  test.each<[string, any[], number]>([
    ['an expanded claim', [aStore('x', 2), aClaim('data-a-0', '50Gi')], 60],
    ['a larger volume', [{ ...aClaim('c'), status: { capacity: { storage: '16Gi' } } }], 16],
    ['ordinals from 1', [{ ...aStore('x', 1), spec: { ...aStore('x', 1).spec, ordinals: { start: 1 } } }, aClaim('data-a-1', '20Gi')], 20],
    ['claims that a StatefulSet owns', [aStore('x', 1), ...[0, 1].map((i) => ownedBy('StatefulSet', aClaim(`data-a-${i}`, '20Gi')))], 40],
  ])('has the storage of an export with %s', (_, objects, storage) => {
    const { total, zones } = capacity(objects);
    expect([total.storage / GI, sumOf(zones)]).toEqual([storage, total]);
  });

  test('has the requests of running pods, with their injected sidecars', () => {
    const pod = (phase: string, ...containers: object[]) =>
      ({ ...ownedBy('ReplicaSet', anObject('Pod', phase, { containers }), 'a-1'), status: { phase } });
    expect(capacity([aWorkload('a', { replicas: 2, container: cpu(1) }), pod('Running', cpu(1), cpu(2)), pod('Failed', cpu(9))]).total)
      .toMatchObject({ pods: 2, cpuRequests: 6000 });
  });

  test.each<[string, any[], string[]]>([
    ['two definitions', [aWorkload('a'), aWorkload('a', { replicas: 2 })], ['Deployment default/a has several definitions']],
    ['two claims', [aClaim('a'), aClaim('a', '1Gi')], ['PersistentVolumeClaim default/a has several definitions']],
    ['equal definitions', [aWorkload('a'), aWorkload('a')], []],
    ['a patch', [anObject('Deployment', 'a', { replicas: 2 }, 'apps/v1')], ['Deployment default/a is left out']],
    ['a chart', [anObject('HelmRelease', 'a', {}, 'helm.toolkit.fluxcd.io/v2')], ['HelmRelease default/a is left out']],
  ])('names what the sums lack, with %s', (_, objects, warnings) => {
    expect(topologyOf(objects).warnings).toEqual(warnings.map((start) => expect.stringContaining(start)));
  });

  test('counts each volume once, in the zone of its pod', () => {
    const pinned = aWorkload('b', { replicas: 2, pod: { ...mounting('c'), nodeSelector: { [ZONE]: 'x' } } });
    const { zones } = capacity([aStore('x', 3), aClaim('data-a-0'), aClaim('data-a-3'), aClaim('c', '5Gi'), pinned]);
    expect(zones.map(({ name, members, storage }) => [name, members, storage / GI])).toEqual([['x', 1, 15], ['zone-1', 1, 10], ['zone-2', 1, 10], ['(no zone)', 0, 10]]);
  });

  test.each<[string, any, ClusterOptions, string[]]>([
    ['room', aWorkload('a', { replicas: 3, container: cpu(2) }), { nodeSize: { cpu: 4000 } }, []],
    ['room only in sum', aWorkload('a', { replicas: 3, container: cpu(2) }), { nodeSize: { cpu: 3900 } }, ['no node has enough CPU']],
    ['anti-affinity', aWorkload('a', { replicas: 3, pod: apart(HOST) }), {}, ['no node satisfies its anti-affinity or spread']],
    ['a required spread', aWorkload('a', { replicas: 3, pod: spread(1) }), {}, ['no node satisfies its anti-affinity or spread']],
    ['one node in a zone', aStore('x', 3), { nodes: 5 }, ['no node is left in the zone of its volume']],
    ['two nodes in each zone', aStore('x', 3, apart(HOST)), { nodes: 6 }, []],
    ['a DaemonSet', aWorkload('a', { kind: 'DaemonSet' }), {}, []],
  ])('replaces the pods of a lost node, with %s', (_, object, options, reasons) => {
    const { intact, nodeLost } = capacity([object], options).outcomes;
    expect([intact.pending, nodeLost.pending.map(({ reason }) => reason)]).toEqual([[], reasons]);
  });

  test('loses no pod in any table, and overfills no cluster', async () => {
    const pod = fc.constantFrom({}, apart(HOST), apart(ZONE), spread(1), mounting('c'));
    const workloads = fc.array(fc.record({ replicas: fc.nat(7), container: fc.nat(3).map(cpu), pod }), { maxLength: 4 });
    await fc.assert(fc.property(workloads, fc.integer({ min: 1, max: 7 }), (specs, nodes) => {
      const objects = [aClaim('c'), ...specs.map((spec, i) => aWorkload('abcd'[i], spec))];
      const { total, zones, namespaces, outcomes } = capacity(objects, { nodes, nodeSize: { cpu: 5000 } });
      expect([sumOf(zones), sumOf(namespaces)]).toEqual([total, total]);
      Object.values(outcomes).forEach((one) => expect([one.running + pendingPods(one), one.free.cpu! >= 0]).toEqual([total.pods, true]));
    }), { seed: 1 });
  });

  test('and the picture take an empty field for a missing one, as Helm renders it', () => {
    const text = JSON.stringify([
      aStore('etcd', 3, { ...apart(HOST), ...spread(1), ...mounting('c') }), aService('a', { type: 'LoadBalancer' }), aClaim('c'),
      aWorkload('b', { strategy: { rollingUpdate: { maxSurge: 1 } }, container: { ...cpu(1), args: ['a:80'], envFrom: [{ secretRef: { name: 's' } }] } }),
      anObject('Cluster', 'pg', { instances: 2, storage: { size: '1Gi' }, postgresql: { synchronous: { number: 1 } } }, 'postgresql.cnpg.io/v1'),
    ]);
    for (let field = 0; field < text.split('":').length; field++) {
      let seen = 0;
      const topology = topologyOf(JSON.parse(text, (key, value) => !/^(\d*|apiVersion|kind|metadata|name)$/.test(key) && seen++ === field ? null : value));
      expect(toMermaid(diagramOf(topology)) + JSON.stringify(capacityOf(topology))).not.toMatch(/NaN|undefined|null/);
    }
  });
});

describe('the command capacity', () => {
  const app = [
    aWorkload('a|<b>\u001b', { replicas: 2, container: { resources: { requests: { cpu: '500m', memory: '2Gi' } } } }), aService('a', { type: 'LoadBalancer' }),
    aClaim('fast', '10Gi', { storageClassName: 'ssd' }), aClaim('slow', '100Gi', { storageClassName: 'constructor' }),
    anObject('Kafka', 'k', { kafka: { replicas: 3 } }, 'kafka.strimzi.io/v1'),
  ];

  test('has costs by the user\'s prices, and names what they lack', async () => {
    const { stdout } = await run('capacity', app, '--format=json', prices('cpu: 20\nmemory: 3\nloadBalancer: 15\nstorageClasses: { ssd: 0.1 }'));
    expect(JSON.parse(stdout)).toMatchObject({
      total: { cost: 20 + 12 + 15 + 1 },
      warnings: ['Kafka default/k is left out: its operator may create pods and volumes', 'the costs lack the StorageClass constructor: add its price to the table'],
    });
    expect((await run('capacity', app, '--format=json')).stdout).not.toContain('cost');
  });

  test('prints tables in which names stay texts', async () => {
    expect((await run('capacity', app, '--node-cpu=2', '--node-memory=8Gi')).stdout).toMatch(/<b>\\u001b +2 +0 +1 +none +4 GiB.*node lost +2 +2 +0 +1 +3 +4 GiB +12 GiB/s);
    expect((await run('capacity', app, '--format=markdown')).stdout).toContain('| default/a\\|\\<b\\>\\\\u001b | 2 |');
  });

  test.each<[string, string[], object?]>([
    ['--nodes must be a whole number from 1 to 1000, got \'0\'', ['--nodes=0']],
    ['--zones must be a whole number from 1 to 1000, got \'1.5\'', ['--zones=1.5']],
    ['name each zone once', ['--zones=a,a']],
    ['2 nodes can\'t be in 3 zones', ['--zones=3', '--nodes=2']],
    ['--node-memory must be a quantity of at least 1Mi, got \'16\'', ['--node-memory=16']],
    ['can\'t read the price table', ['--prices=absent.yaml']],
    ['a price table must be one map', [prices('- 1')]],
    ['unknown key \'ram\'', [prices('ram: 1')]],
    ['the price of cpu must be a number from 0, got "5 EUR"', [prices('cpu: 5 EUR')]],
    ['Deployment default/a has the invalid quantity "1 core"', [], { container: cpu('1 core') }],
    ['has -1 as a number of pods', [], { replicas: -1 }],
    ['at most 20000 can be placed', [], { replicas: 2 ** 31 - 1 }],
  ])('reports: %s', async (...[message, options, spec]) => {
    const { code, stderr } = await run('capacity', [aWorkload('a', spec)], ...options);
    expect([code, stderr.split(':')[0], stderr]).toEqual([2, 'error', expect.stringContaining(message)]);
  });
});
