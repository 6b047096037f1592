import { Durability, HostSpread } from '../../../lib';
import { ClusterOptions, DOMAINS, survivalOf, topologyOf } from '../../../lib/analysis/topology';
import { aChart, aDatabase, mysql, objectsOf } from '../../given';
import { HOST, ZONE, aClaim, aStore, aWorkload, anObject, apart, mounting, spread } from './given';

const IF = 'survives if spread';
const app = (replicas: number, pod?: object) => aWorkload('a', { replicas, pod });
const database = (props: object) => objectsOf(aDatabase(aChart(), props, 'a'));
const operated = (spec: object) => anObject('Cluster', 'a', { instances: 2, storage: { size: '1Gi' }, ...spec }, 'postgresql.cnpg.io/v1');

describe('the loss of a node, and of a zone', () => {
  test.each<[string, () => any[], (string | undefined)[], ClusterOptions?]>([
    ['one pod', () => [app(1)], ['down', 'down']],
    ['no pod', () => [app(0)], [undefined, undefined]],
    ['no rule', () => [app(2)], [IF, IF]],
    ['anti-affinity for nodes', () => [app(2, apart(HOST))], ['survives', IF]],
    ['anti-affinity for zones', () => [app(2, apart(ZONE))], ['survives', 'survives']],
    ['anti-affinity to other pods', () => [app(2, apart(ZONE, 'b'))], [IF, IF]],
    ['a preferred spread', () => [app(2, spread(1, 'ScheduleAnyway'))], [IF, IF]],
    ['a required spread', () => [app(2, spread(1))], ['survives', 'survives']],
    ['a skew that allows one zone', () => [app(2, spread(2))], [IF, IF]],
    ['one selected zone', () => [app(2, { ...apart(HOST), nodeSelector: { [ZONE]: 'x' } })], ['survives', 'down']],
    ['one selected node', () => [app(2, { nodeName: 'x' })], ['down', 'down']],
    ['a cluster of one node', () => [app(3)], ['down', 'down'], { nodes: 1 }],
    ['a claim for one node', () => [app(2, mounting('c')), aClaim('c')], ['down', 'down']],
    ['a claim for many nodes', () => [app(2, mounting('c')), aClaim('c', '1Gi', { accessModes: ['ReadWriteMany'] })], [IF, IF]],
    ['a quorum of two', () => [aStore('etcd:3', 2, apart(ZONE))], ['down', 'down']],
    ['a quorum in two zones', () => [aStore('etcd:3', 5, apart(HOST))], ['survives', 'down'], { zones: 2 }],
    ['a quorum with Pending members', () => [aStore('etcd:3', 5, apart(HOST))], ['down', 'down'], { nodes: 3 }],
    ['unknown replication', () => [aStore('postgres:17', 3, apart(ZONE))], ['unknown', 'unknown']],
    ['PostgreSQL', () => database({}), ['survives', IF]],
    ['PostgreSQL on shared nodes', () => database({ scheduling: { hostSpread: HostSpread.PREFERRED } }), [IF, IF]],
    ['PostgreSQL in two zones', () => database({}), ['survives', 'down'], { zones: 2 }],
    ['asynchronous PostgreSQL in two zones', () => database({ durability: Durability.BEST_EFFORT }), ['survives', IF], { zones: 2 }],
    ['MySQL in two zones', () => database({ engine: mysql() }), ['survives', 'down'], { zones: 2 }],
    ['CloudNativePG', () => [operated({ affinity: { podAntiAffinityType: 'required' } })], ['survives', IF]],
    ['CloudNativePG that needs its only replica', () => [operated({ postgresql: { synchronous: { number: 1 } } })], ['down', 'down']],
  ])('with %s', (...[, objects, verdicts, options]) => {
    const { workloads, cluster } = topologyOf(objects(), options);
    expect(DOMAINS.map((domain) => survivalOf(workloads.find(({ name }) => name === 'a')!, domain, cluster)?.verdict)).toEqual(verdicts);
  });
});
