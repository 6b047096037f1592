import { atSynthesis, warnNow } from '../core';
import { NetworkPolicy, Peer } from '../pod/network';
import type { ForeignNeighbours, ServedPort } from './foreign-neighbours';

/** A word in the namespace or the labels of an ingress controller or a gateway. */
const CONTROLLER = /ingress|gateway|traefik|nginx|envoy|haproxy|contour|kong|istio|router/i;

/**
 * Keeps the published ports of a foreign workload open to all sources, as they are without the policy, until the user
 * names their sources. The clients of other ports aren't known, so a warning names the ports that the policy closes.
 */
export function keepForeignIngress(neighbours: ForeignNeighbours, policy: NetworkPolicy): void {
  const ports = (): ServedPort[] => neighbours.isIsolated('Ingress') ? [] : neighbours.ports;
  const sourcesOf = ({ port, protocol }: ServedPort): Peer[] => policy._declared
    .filter((rule) => rule.direction === 'from' && protocol === 'TCP' && rule.ports.includes(port))
    .map(({ peer }) => peer);
  policy._openLate(() => ports().filter((one) => one.publishedBy !== undefined && sourcesOf(one).length === 0));

  atSynthesis(policy, () => ports().forEach((served) => {
    const [{ port, publishedBy }, sources] = [served, sourcesOf(served)];
    if (publishedBy !== undefined && sources.length > 0 && !sources.some(mayBeOutside)) {
      warnNow(neighbours.object, 'blocked-address',
        `the ${publishedBy} points to its port ${port}, which allowFrom() opens only to other pods: `
        + 'also allow the ingress controller or the load balancer, or remove those calls to leave the port open');
    }
    // the library's workloads can have reached it only by `connectTo`
    const hasAllClients = policy._opens(port) && !neighbours.hasOtherWorkloads;
    if (publishedBy === undefined && sources.length === 0 && !hasAllClients) {
      warnNow(neighbours.object, 'blocked-address',
        `the NetworkPolicy of ForeignWorkload closes its port ${port} to all clients without connectTo(): `
        + `allow them, as with networkPolicy.allowFrom(Peer.pods({}), [${port}]) for all pods of its namespace`);
    }
  }));
}

function mayBeOutside(peer: Peer): boolean {
  return !peer._selectsPods || CONTROLLER.test(JSON.stringify(peer._render()));
}
