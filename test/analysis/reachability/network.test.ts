import * as fc from 'fast-check';
import { Endpoint, PLUGINS, blockContains, flowsOf, nameMatches, networkOf, reaches } from '../../../lib/analysis/reachability';

const SEED = { seed: 1, numRuns: 300 };
const pod = (app: string, ports: object[] = []) => ({ apiVersion: 'v1', kind: 'Pod', metadata: { name: app, labels: { app } }, spec: { containers: [{ ports }] } });
const app = (name: string) => ({ matchLabels: { app: name } });
const policy = (spec: object, namespace?: string) =>
  ({ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name: 'a', namespace }, spec: { podSelector: app('api'), ...spec } });
const cilium = (spec: object) => ({ apiVersion: 'cilium.io/v2', kind: 'CiliumNetworkPolicy', metadata: { name: 'a' }, spec: { endpointSelector: app('api'), ...spec } });
const from = (...peers: object[]) => [policy({ ingress: [{ from: peers }] })];
const onPorts = (...ports: object[]) => [policy({ ingress: [{ ports }] })];

const API = pod('api', [{ name: 'http', containerPort: 8080 }, { name: 'admin', containerPort: 9000 }]);
const OTHER = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'other', labels: { team: 'a' } } };
const TEAM = { matchLabels: { team: 'a' } };
const SOURCES: Endpoint[] = [
  { id: 'web', namespace: 'default', labels: { app: 'web' }, address: '10.0.0.1' },
  { id: 'job', namespace: 'default', address: '10.0.0.2' },
  { id: 'far', namespace: 'other', labels: { app: 'web' }, address: '10.1.0.1' },
  { id: 'host', address: '203.0.113.1' },
];
const ALL = 'web job far host';

function admitted(policies: object[], plugin = PLUGINS.standard): string {
  const network = networkOf([API, OTHER, ...policies], { plugin });
  return SOURCES.filter((source) => reaches(network, source, network.pods[0], { port: 8080 })).map(({ id }) => id).join(' ');
}

describe('the sources that reach a pod', () => {
  test.each<[string, object[], string]>([
    ['no policy', [], ALL],
    ['a policy without rules', [policy({})], ''],
    ['a policy of another namespace', [policy({}, 'other')], ALL],
    ['a policy only for egress', [policy({ policyTypes: ['Egress'] })], ALL],
    ['a rule of a type that isn\'t listed', [policy({}), policy({ policyTypes: ['Egress'], ingress: [{}] })], ''],
    ['an empty list of peers', from(), ALL],
    ['an empty podSelector', from({ podSelector: {} }), 'web job'],
    ['an empty namespaceSelector', from({ namespaceSelector: {} }), 'web job far'],
    ['both selectors in one peer', from({ podSelector: app('web'), namespaceSelector: TEAM }), 'far'],
    ['two policies', [...from({ podSelector: app('web') }), ...from({ namespaceSelector: TEAM })], 'web far'],
    ['NotIn', from({ podSelector: { matchExpressions: [{ key: 'app', operator: 'NotIn', values: ['web'] }] } }), 'job'],
    ['a block with an exception', from({ ipBlock: { cidr: '10.0.0.0/8', except: ['10.0.0.2/32'] } }), 'web far'],
    ['a block of the other family', from({ ipBlock: { cidr: '::/0' } }), ''],
    ['a named port', onPorts({ port: 'http' }), ALL],
    ['another named port', onPorts({ port: 'admin' }), ''],
    ['another protocol', onPorts({ port: 8080, protocol: 'UDP' }), ''],
    ['a range', onPorts({ port: 8000, endPort: 8080 }), ALL],
    ['egress rules of the client', [policy({ podSelector: app('web'), egress: [{ ports: [{ port: 53 }] }] })], 'job far host'],
    ['an empty rule of Cilium', [cilium({ ingress: [{}] })], ''],
    ['endpoints of Cilium', [cilium({ ingress: [{ fromEndpoints: [{ matchLabels: { 'k8s:io.cilium.k8s.namespace.labels.team': 'a' } }, app('web')] }] })], 'web far'],
    ['a deny rule of Cilium', [...from(), cilium({ ingressDeny: [{ fromEntities: ['world'] }] })], 'web job far'],
  ])('with %s', (_, policies, expected) => {
    expect(admitted(policies)).toBe(expected);
  });

  test.each<[keyof typeof PLUGINS, object[], string]>([
    ['cilium', from({ ipBlock: { cidr: '0.0.0.0/0' } }), 'host'],
    ['eks', onPorts({ port: 'http' }), ''],
    ['eks', onPorts(...Array.from({ length: 25 }, (_, i) => ({ port: 8056 + i }))), ''],
    ['ovn', onPorts({ port: 'admin' }), ALL],
    ['ovn', onPorts({ port: 'http' }, { port: 9000 }), ''],
    ['ovn', onPorts({ port: 'admin' }, { port: 9000, protocol: 'UDP' }), ALL],
  ])('differ on %s (%#)', (plugin, policies, expected) => {
    expect(admitted(policies, PLUGINS[plugin])).toBe(expected);
    expect(admitted(policies)).not.toBe(expected);
  });
});

describe('flows', () => {
  test('are those that a rule allows, also from peers outside the manifests', () => {
    const ingress = [{ from: [{ podSelector: app('web') }], ports: [{ port: 'http' }] }, { from: [{ namespaceSelector: TEAM }], ports: [{ port: 9000 }] }];
    expect(flowsOf(networkOf([API, pod('web'), pod('job'), policy({ ingress })])).map((flow) => `${flow.from.id} ${flow.port.port}`))
      .toEqual(['default/Pod/web 8080', 'team=a/* 9000']);
  });

  test('are found in malformed policies without an error', async () => {
    const key = fc.constantFrom('ingress', 'egress', 'from', 'to', 'ports', 'port', 'podSelector', 'matchLabels', 'matchExpressions', 'ipBlock', 'toPorts');
    await fc.assert(fc.property(fc.object({ key, maxDepth: 5 }), (spec) =>
      Array.isArray(flowsOf(networkOf([null, {}, API, policy(spec), cilium(spec)])))), SEED);
  });
});

describe('matching', () => {
  test('of blocks agrees with integer arithmetic', async () => {
    const text = (address: number) => [24, 16, 8, 0].map((shift) => (address >>> shift) & 255).join('.');
    await fc.assert(fc.property(fc.integer(), fc.nat(31), fc.nat(32), (first, bit, prefix) =>
      blockContains(`${text(first)}/${prefix}`, text(first ^ (1 << bit))) === (bit < 32 - prefix)), SEED);
  });

  test('of host names agrees with a regular expression', async () => {
    await fc.assert(fc.property(fc.boolean(), fc.stringMatching(/^(\*?[ab]){0,2}[ab*]$/), fc.stringMatching(/^(a\.){0,2}[ab]{1,4}$/), (isDeep, label, name) =>
      nameMatches(`${isDeep ? '**.' : ''}${label}`, name) === new RegExp(`^${isDeep ? '(a\\.)+' : ''}${label.replace(/\*/g, '[ab]*')}$`).test(name)), SEED);
  });
});
