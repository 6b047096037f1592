import { KubeObject, containersOf, differs, displayName, mapsIn, podSpecOf } from '../../objects';
import { Finding, finding, kubectl, kubectlIn } from '../finding';
import type { Change, Update } from '../update';

/** Each type has the addresses of the types before it. */
const TYPES = ['ExternalName', 'ClusterIP', 'NodePort', 'LoadBalancer'];
const ADDRESSES = ['', 'cluster IP', 'node ports', 'load balancer'];

const counterpart = (service: KubeObject, { port, protocol }: any) =>
  mapsIn(service.spec.ports).find((other) => other.port === port && other.protocol === protocol);

/** Changes of a Service, or of its pods, that cut clients off. */
export function* services(change: Change, update: Update): Iterable<Finding> {
  const { type, before, after } = change;
  if (type !== 'Service') {
    return;
  }
  const [from, to] = [before, after].map(({ spec }) => TYPES.indexOf(spec.type));
  if (to < from) {
    yield finding('address-changed', after, `the type ${after.spec.type} releases its ${ADDRESSES[from]}, and a rollback gets another address`,
      { field: 'spec.type', solution: 'add a second Service, and move the clients before you remove this address', commands: [kubectl('get', after, '-o', 'wide')] });
  }
  if (after.spec.type === 'LoadBalancer' && from === to) {
    yield* loadBalancer(change);
  }
  if (after.spec.type !== 'ExternalName') {
    yield* ports(change);
    yield* endpoints(change, update);
  }
}

function* loadBalancer({ before, after }: Change): Iterable<Finding> {
  const [old, next] = [before, after].map(({ spec }) => [spec.loadBalancerSourceRanges ?? '0.0.0.0/0'].flat());
  yield* old.filter((range) => !next.includes(range) && !next.includes('0.0.0.0/0')).map((range) =>
    finding('traffic-denied', after, `loadBalancerSourceRanges no longer has ${range}`, { severity: 'warning', solution: 'check that the new ranges include all clients' }));
  if (before.spec.loadBalancerIP && differs(before, after, 'spec.loadBalancerIP')) {
    yield finding('address-changed', after, `it no longer requests the address ${before.spec.loadBalancerIP}`, { solution: 'add a second Service, and move the DNS records first' });
  }
}

function* ports({ before, after }: Change): Iterable<Finding> {
  const field = 'spec.ports';
  for (const old of before.spec.ports) {
    const next = counterpart(after, old);
    if (!next) {
      // clients of a headless Service connect to the pods, on any port
      yield finding('port-closed', after, `the port ${old.port}/${old.protocol} is removed`,
        { field, severity: after.spec.clusterIP === 'None' ? 'warning' : 'error', solution: 'keep the port until no client uses it, and remove it in a second apply' });
    } else if (old.nodePort && next.nodePort && old.nodePort !== next.nodePort) {
      yield finding('address-changed', after, `the node port ${old.nodePort} becomes ${next.nodePort}`, { field, solution: 'serve both node ports until the clients have moved' });
    } else if (old.name && old.name !== next.name) {
      yield finding('port-closed', after, `the port ${old.port} is no longer named ${old.name}`,
        { field, severity: 'warning', solution: 'update the Ingresses, ServiceMonitors and SRV lookups that use the name' });
    }
  }
}

function* endpoints({ before, after }: Change, update: Update): Iterable<Finding> {
  const commands = [kubectlIn(after, 'get', 'endpointslices', '-l', `kubernetes.io/service-name=${after.metadata.name}`)];
  const lost = (message: string, solution: string, isCertain = true) =>
    finding('endpoints-lost', after, message, { solution, commands, severity: isCertain ? 'error' : 'warning' });
  const [serving, old, next] = [update.before.behind(before), update.before.behind(after), update.after.behind(after)];
  const [hadSelector, hasSelector] = [before, after].map(({ spec }) => Object.keys(spec.selector ?? {}).length > 0);
  if (hadSelector && !hasSelector) {
    yield lost('without a selector, its endpoints remain as they are, and become stale', 'keep the selector, or replace the EndpointSlices');
  } else if (serving.length === 0) {
    yield* hadSelector && old.length === 0 && differs(before, after, 'spec.selector')
      ? [lost('the selector changes at once, and the previous manifests don\'t have its pods', 'check that ready pods have the new labels', false)] : [];
  } else if (next.length === 0) {
    yield lost('it selects no pod of the new manifests', 'make the selector match the labels of the pods');
  } else if (old.length === 0) {
    yield lost('the selector matches only new pods, so it has no endpoints until they are ready', 'roll out the labels first, and change the selector in a second apply');
  } else {
    for (const port of mapsIn(after.spec.ports)) {
      const previous = counterpart(before, port);
      const has = (workloads: KubeObject[], wanted: any) => workloads.some((workload) => declares(workload, wanted));
      // a container can listen on a port that it doesn't declare
      const isKnown = typeof port.targetPort === 'string' || next.some((workload) => portsOf(workload).length > 0);
      if (previous && has(serving, previous) && !has(next, port) && isKnown) {
        yield lost(`the new pods of ${displayName(next[0])} have no port ${port.targetPort}`, 'make targetPort match a container port');
      } else if (previous && previous.targetPort !== port.targetPort && !has(old, port)) {
        yield lost(`targetPort becomes ${port.targetPort} at once, which the running pods of ${displayName(old[0])} don't declare`,
          'use a port name that old and new pods share, or roll out both ports first', has(serving, previous));
      }
    }
  }
}

const portsOf = (workload: KubeObject) => containersOf(podSpecOf(workload)).flatMap((container) => container.ports ?? []);

function declares(workload: KubeObject, { targetPort, protocol }: any): boolean {
  return portsOf(workload).some((port) => port.protocol === protocol && [port.name, port.containerPort].includes(targetPort));
}
