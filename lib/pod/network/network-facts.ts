import type { Construct } from 'constructs';
import { Check, hasProfileFacts, quote } from '../../core';
import { CLUSTER_CIDRS, warnOfBlocks } from './cluster-addresses';
import { DNS_RESOLVERS } from './cluster-dns';
import { IP_FAMILIES } from './ip-family';
import { NETWORK_PLUGIN, POLICIES_ENFORCED, pluginOf } from './network-plugin';
import type { PolicyRule } from './policy-rule';
import { SERVICE_MESH } from './service-mesh';

/** Records the facts that a NetworkPolicy depends on for `explain()`, and warns once for a profile if its policies have no effect. */
export function reportNetworkFacts(policy: Construct): void {
  if (!hasProfileFacts(policy)) {
    return;
  }
  const { tunnelPort, sidecar } = SERVICE_MESH.of(policy)?._resolved ?? {};
  SERVICE_MESH.note(policy, 'ports of the mesh', [tunnelPort ?? [], sidecar?.controlPlanePorts ?? []].flat());
  NETWORK_PLUGIN.note(policy, 'named ports', pluginOf(policy).namedPorts);
  IP_FAMILIES.note(policy, 'ipBlock families', IP_FAMILIES.of(policy));
  DNS_RESOLVERS.note(policy, 'additional DNS egress', DNS_RESOLVERS.of(policy).flatMap(({ peer }) =>
    peer._selectsPods ? `pods in ${peer._namespace ?? 'the selected namespaces'}` : peer._cidrs));
  if (!POLICIES_ENFORCED.of(policy)) {
    new Check(POLICIES_ENFORCED.scopeOf(policy)!).warn('network-policies-not-enforced',
      'this kind of cluster ignores NetworkPolicies unless they are enabled, so all pods can reach each other: '
      + 'enable them, and add withFacts({ networkPoliciesEnforced: true }) to the cluster profile');
  }
}

/** Reports a rule that the network plugin wouldn't apply as it is written. */
export function checkRuleFits(policy: Construct, { peer, ports }: PolicyRule): void {
  const [check, { hasEntities = false, maxPortsPerRule = Infinity }] = [new Check(policy), pluginOf(policy)];
  check.that(peer._entity === undefined || hasEntities || NETWORK_PLUGIN.scopeOf(policy) === undefined,
    () => `the entity ${quote(peer._entity)} needs Cilium, and the cluster has another networkPlugin: use Peer.pods() or Peer.cidrs()`);
  if (ports.length > maxPortsPerRule) {
    throw check.error(
      `the networkPlugin supports ${maxPortsPerRule} ports for a peer, got ${ports.length}: use fewer ports`);
  }
  warnOfBlocks(policy, peer._cidrs);
  if (peer._isInternet) {
    CLUSTER_CIDRS.note(policy, 'excluded from the internet', CLUSTER_CIDRS.of(policy));
  }
}
