import { InputError } from '../../terminal';
import type { Variant } from './variant';

/** The values of `--network-policies`. */
export const ENFORCEMENTS = ['enforced', 'ignored'];

/** For the profiles whose clusters ignore NetworkPolicies by default: the setting that enables them. */
const ENABLED_BY: { readonly [profile: string]: string | undefined } = {
  'eks': 'enableNetworkPolicy of the VPC CNI add-on',
  'eks-auto-mode': 'enable-network-policy-controller in the ConfigMap amazon-vpc-cni',
  'gke': 'Dataplane V2, or network policy enforcement',
  'aks': 'the option --network-policy of az aks',
};

/** The end of the declaration of the cluster, and the place in each stage that runs on it. */
const END_OF_CLUSTER = /(?<=^const cluster = .*);$/m;
const IN_STAGES = /^(?= {2}const chart = chartIn\(app, )/gm;
const ACKNOWLEDGEMENT = `  // All pods can reach each other. Remove this line when \`cluster\` enforces the policies.
  PatternDefaults.of(app).acknowledge('network-policies-not-enforced', 'stated with init --network-policies');
`;

/** Returns the variant with the user's statement about the production cluster. It comes after the profile. */
export function networkPolicies(profile: string, stated: string | undefined): Variant {
  if (stated === undefined && ENABLED_BY[profile] !== undefined) {
    throw new InputError(`a cluster of the profile ${profile} ignores NetworkPolicies by default, so that all pods can `
      + `reach the database: enable them with ${ENABLED_BY[profile]} and add --network-policies enforced, `
      + 'or accept that with --network-policies ignored');
  }
  const fact = (isEnforced: boolean): [RegExp, string] =>
    [END_OF_CLUSTER, `\n  .withFacts({ networkPoliciesEnforced: ${isEnforced} });`];
  if (stated === 'ignored') {
    return { stages: [fact(false), [IN_STAGES, ACKNOWLEDGEMENT]] };
  }
  return { stages: ENABLED_BY[profile] === undefined ? [] : [fact(true)] };
}
