import { EmittedKind, emit } from '../../core/manifest';
import { EmitPluginPolicy, isWildcard } from './plugin-policy';
import type { OpenPort } from './port-aliases';

/** The fields of the custom resource that the library sets. @see https://cloud.google.com/kubernetes-engine/docs/how-to/fqdn-network-policies */
interface FqdnNetworkPolicyFields {
  readonly metadata?: unknown;
  readonly spec: {
    readonly podSelector: { readonly matchLabels: { [key: string]: string } };
    readonly egress: { readonly matches: { readonly name?: string; readonly pattern?: string }[]; readonly ports: OpenPort[] }[];
  };
}

const KIND: EmittedKind<FqdnNetworkPolicyFields> = { GVK: { apiVersion: 'networking.gke.io/v1alpha1', kind: 'FQDNNetworkPolicy' } };

/** An FQDNNetworkPolicy of GKE, whose egress rules add to those of the NetworkPolicy. */
export const emitGkePolicy: EmitPluginPolicy = (scope, { name, labels }, rules) => emit(scope, 'ByName', KIND, {
  metadata: { name, labels: labels.all },
  props: () => ({
    spec: {
      podSelector: { matchLabels: labels.selector },
      egress: rules().names.map((rule) => ({
        matches: [isWildcard(rule.name) ? { pattern: rule.name } : { name: rule.name }],
        ports: rule.ports.map(({ port, protocol = 'TCP' }) => ({ protocol, port })),
      })),
    },
  }),
});
