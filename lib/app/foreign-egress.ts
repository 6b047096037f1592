import { ApiObject } from 'cdk8s';
import { addressesInSetting } from '../analysis/objects';
import { atSynthesis, warnNow } from '../core';
import type { NetworkPolicy } from '../pod/network';
import { AppObjects } from '../workload';
import { checkBlockedAddresses } from './blocked-addresses';
import type { ForeignNeighbours } from './foreign-neighbours';
import { mayReach, specOf } from './reference-warnings';

/** Warns of the outgoing connections that a foreign workload has without the policy, and loses with it. */
export function checkForeignEgress(neighbours: ForeignNeighbours, policy: NetworkPolicy): void {
  const { object } = neighbours;
  const objects = AppObjects.of(object);
  if (!neighbours.isIsolated('Egress')) {
    checkBlockedAddresses(object, neighbours.containers.flatMap(({ env }) => env ?? []), [], policy);
  }
  atSynthesis(policy, () => {
    if (neighbours.isIsolated('Egress')) {
      return;
    }
    if (!policy._declared.some(({ direction }) => direction === 'to')) {
      warnNow(object, 'blocked-address',
        'the NetworkPolicy of ForeignWorkload blocks all its outgoing connections except for DNS and connectTo(): '
        + 'allow the others, as with networkPolicy.allowTo(Peer.internet(), [443])');
    }
    for (const host of hostsOf(neighbours)) {
      const [name, namespace = object.metadata.namespace] = host.split('.');
      const service = objects.in(namespace)('Service', name);
      const selector = ApiObject.isApiObject(service) ? specOf(service).selector : undefined;
      // its own name is often meant for links
      if (selector && !neighbours.isSelectedBy({ matchLabels: selector }) && !mayReach(policy, selector)) {
        warnNow(object, 'blocked-address',
          `it names the Service '${name}', but the NetworkPolicy of ForeignWorkload blocks connections to it: `
          + 'call connectTo(), or networkPolicy.allowTo() with the labels and the port of those pods');
      }
    }
  });
}

/** The hosts in the variables and the commands of the containers. */
function hostsOf({ containers }: ForeignNeighbours): string[] {
  return containers.flatMap(({ env = [], command = [], args = [] }) => [
    ...env.flatMap(({ name, value = '' }) => addressesInSetting(value, name, env)),
    ...addressesInSetting([...command, ...args].join(' ')),
  ]).map(({ host }) => host);
}
