import type { k8s } from 'cdk8s-plus-28';
import { includes } from './cluster-addresses';

/** A rule without peers allows these blocks. */
const ALL_ADDRESSES: k8s.NetworkPolicyPeer[] = ['0.0.0.0/0', '::/0'].map((cidr) => ({ ipBlock: { cidr } }));

/**
 * Returns rules with the same meaning, for a plugin that applies the `except` of one rule to all rules. A rule that
 * allows a block which another rule excepts then names that block itself.
 *
 * @see https://github.com/aws/aws-network-policy-agent/issues/743
 */
export function withExceptedBlocks<Rule extends k8s.NetworkPolicyIngressRule & k8s.NetworkPolicyEgressRule>(
  rules: Rule[], side: 'from' | 'to',
): Rule[] {
  const excepted = new Set(rules.flatMap((rule) => rule[side] ?? []).flatMap(({ ipBlock }) => ipBlock?.except ?? []));
  return rules.map((rule) => {
    const peers = rule[side] ?? ALL_ADDRESSES;
    const hidden = [...excepted].filter((cidr) => peers.some(({ ipBlock }) => ipBlock && surrounds(ipBlock, cidr)));
    const named = hidden.map((cidr) => ({ ipBlock: { cidr } }));
    return named.length === 0 ? rule : { ...rule, [side]: [...peers, ...named] };
  });
}

function surrounds({ cidr, except = [] }: k8s.IpBlock, inner: string): boolean {
  return cidr !== inner && includes(cidr, inner) && !except.some((block) => includes(block, inner));
}
