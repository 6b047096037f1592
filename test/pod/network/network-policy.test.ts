import { Chart } from 'cdk8s';
import { ClusterDns, Labels, NetworkPolicy, Peer } from '../../../lib';
import { aChart, aWebApp, objectOf } from '../../given';

describe('the network policy of an app without connections', () => {
  const { spec } = objectOf(aWebApp(aChart()), 'NetworkPolicy', 'api');

  test('denies ingress and egress', () => {
    expect(spec.policyTypes).toEqual(['Ingress', 'Egress']);
    expect(spec).not.toHaveProperty('ingress');
    expect(spec.podSelector.matchLabels).toEqual({ 'app.kubernetes.io/instance': 'api', 'app.kubernetes.io/component': 'web' });
  });

  test('allows only cluster DNS, wherever it runs', () => {
    const [pods, openshift, nodes, ...others] = spec.egress;
    const open = (...ports: number[]) => ports.flatMap((port) => [{ protocol: 'UDP', port }, { protocol: 'TCP', port }]);
    expect(pods).toEqual({
      to: [{ namespaceSelector: {}, podSelector: { matchExpressions: [{ key: 'k8s-app', operator: 'In', values: ['coredns', 'kube-dns', 'node-local-dns'] }] } }],
      ports: open(53, 8053),
    });
    expect(openshift).toEqual({ to: [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'openshift-dns' } } }], ports: open(5353) });
    expect(nodes.to).toContainEqual({ ipBlock: { cidr: '169.254.0.0/16' } });
    expect(nodes.ports).toEqual(open(53));
    expect(others).toEqual([]);
  });
});

describe('a NetworkPolicy for custom pods', () => {
  const chart = aChart();
  const labels = new Labels(chart, { instance: 'mailer', component: 'worker' });
  const policy = new NetworkPolicy(chart, 'Policy', { name: 'mailer', labels });
  policy.allowFrom(Peer.pods({ app: 'monitor' }, 'monitoring'), [9100]);
  policy.allowTo(Peer.anywhere(), [587]);

  test('allows the declared connections', () => {
    const { spec } = objectOf(chart, 'NetworkPolicy', 'mailer');
    expect(spec.podSelector.matchLabels).toEqual(labels.selector);
    expect(spec.ingress).toEqual([{
      from: [{ podSelector: { matchLabels: { app: 'monitor' } }, namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'monitoring' } } }],
      ports: [{ protocol: 'TCP', port: 9100 }],
    }]);
    expect(spec.egress[3]).toEqual({ ports: [{ protocol: 'TCP', port: 587 }] });
  });
});

describe('a custom DNS server', () => {
  test('is allowed in all network policies of its scope, and in no other', () => {
    const chart = aChart();
    const other = new Chart(chart.node.root, 'other', { namespace: 'other' });
    ClusterDns.of(chart).addResolver(Peer.pods({ app: 'unbound' }, 'dns'), [5300]);
    const [here, there] = [aWebApp(chart), aWebApp(other, {}, 'elsewhere')];
    const to = [{ podSelector: { matchLabels: { app: 'unbound' } }, namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'dns' } } }];
    expect(objectOf(here, 'NetworkPolicy', 'api').spec.egress).toContainEqual({ to, ports: [{ protocol: 'UDP', port: 5300 }, { protocol: 'TCP', port: 5300 }] });
    expect(JSON.stringify(objectOf(there, 'NetworkPolicy', 'elsewhere'))).not.toContain('unbound');
  });
});

describe('namespaces selected by labels', () => {
  test('can be allowed as clients', () => {
    const app = aWebApp(aChart());
    app.networkPolicy.allowFrom(Peer.namespaces({ tenant: 'a' }), [8080]);
    app.networkPolicy.allowFrom(Peer.pods({}, 'monitoring'), [8080]);
    const from = objectOf(app, 'NetworkPolicy', 'api').spec.ingress.map((rule: any) => rule.from[0]);
    expect(from).toContainEqual({ namespaceSelector: { matchLabels: { tenant: 'a' } } });
    expect(from).toContainEqual({ podSelector: { matchLabels: {} }, namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'monitoring' } } });
  });
});

test('network policies contain no empty lists, which every apply would report as a change', () => {
  expect(JSON.stringify(objectOf(aWebApp(aChart()), 'NetworkPolicy', 'api'))).not.toContain('[]');
});
