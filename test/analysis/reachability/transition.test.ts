import type { Chart } from 'cdk8s';
import { ConnectOptions, Connection, Expose, IngressController, Metrics, NetworkPlugin, Port, Tls } from '../../../lib';
import { PLUGINS, interruptedFlows, networkOf } from '../../../lib/analysis/reachability';
import { aStatefulApp, aWebApp, aWorker, objectsOf } from '../../given';
import { aChartOn } from '../../defaults/profiles/given';

type Revision = (chart: Chart) => unknown;

const PROFILES = { standard: NetworkPlugin.of(), cilium: NetworkPlugin.cilium(), eks: NetworkPlugin.awsVpcCni(), ovn: NetworkPlugin.ovnKubernetes() };

/** The causes of the interruptions in a series of updates. */
function interruptions(revisions: Revision[], plugin: keyof typeof PLUGINS = 'standard'): string[] {
  const networks = revisions.map((build) => {
    const chart = aChartOn({ networkPlugin: PROFILES[plugin] });
    build(chart);
    return networkOf(objectsOf(chart), { plugin: PLUGINS[plugin] });
  });
  return [...new Set(networks.slice(1).flatMap((after, i) => interruptedFlows(networks[i], after)).map(({ cause }) => cause))];
}

describe('a changed port keeps the old pods reachable', () => {
  const expose = Expose.ingress({ host: 'shop.example.com', controller: IngressController.traefik(), tls: Tls.none() });
  const connected = (port: number, previous?: number): Revision => (chart) => {
    const api = aWebApp(chart, { port, expose });
    aWorker(chart).connectTo(api);
    return previous && api.networkPolicy.allowPreviousPort(previous, port);
  };

  test.each<[string, (port: number) => Revision]>([
    ['clients and the ingress controller', connected],
    ['Prometheus', (port) => (chart) => aWebApp(chart, { ports: [Port.http('metrics', port)], metrics: Metrics.prometheus({ port: 'metrics' }) })],
    ['other members', (port) => (chart) => aStatefulApp(chart, { ports: [Port.http('http', 8080), Port.tcp('peers', port, { internal: true })] })],
    ['UDP clients', (port) => (chart) => aWorker(chart).connectTo(aWebApp(chart, { ports: [Port.udp('statsd', port, { servicePort: 8125 })] }).port('statsd'))],
    ['clients of a sidecar', (port) => (chart) => aWorker(chart).connectTo(aWebApp(chart, {
      sidecars: [{ name: 'proxy', command: ['proxy'], ports: [Port.http('proxy', port, { servicePort: 81 })] }],
    }).port('proxy'))],
  ])('for %s, by its name', (_, revision) => {
    expect(interruptions([revision(3000), revision(9090)])).toEqual([]);
    expect(interruptions([revision(3000), revision(9090)], 'eks')).toEqual(['old-server']);
  });

  test.each(['cilium', 'eks', 'ovn'] as const)('with allowPreviousPort on %s', (plugin) => {
    expect(interruptions([connected(8080), connected(9090)], plugin)).toEqual(['old-server']);
    expect(interruptions([connected(8080), connected(9090, 8080), connected(9090)], plugin)).toEqual([]);
  });
});

describe.each([
  ['an app', (chart: Chart) => aWebApp(chart)],
  ['an external host', () => Connection.http({ host: '203.0.113.7' })],
])('a removed connection to %s', (_, createTarget) => {
  const revision = (options?: ConnectOptions): Revision => (chart) => {
    const [worker, target] = [aWorker(chart), createTarget(chart)];
    return options && worker.connectTo(target, options);
  };

  test('interrupts the old pods in one step', () => {
    expect(interruptions([revision({}), revision()])).toEqual(['old-client']);
  });

  test('is closed after the rollout with networkOnly', () => {
    expect(interruptions([revision(), revision({}), revision({ networkOnly: true })])).toEqual([]);
    expect(interruptions([revision({ networkOnly: true }), revision()])).toEqual(['closed']);
  });

  test('is harmless if the client is removed too', () => {
    expect(interruptions([revision({}), createTarget])).toEqual([]);
  });
});
