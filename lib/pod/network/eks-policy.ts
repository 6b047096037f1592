import { EmittedKind, emit } from '../../core/manifest';
import type { OpenPort } from './port-aliases';
import type { EmitPluginPolicy } from './plugin-policy';

/** The fields of the custom resource that the library sets. @see https://docs.aws.amazon.com/eks/latest/userguide/auto-net-pol.html */
interface ApplicationNetworkPolicyFields {
  readonly metadata?: unknown;
  readonly spec: {
    readonly podSelector: { readonly matchLabels: { [key: string]: string } };
    readonly policyTypes: string[];
    readonly egress: { readonly to: { readonly domainNames: string[] }[]; readonly ports: OpenPort[] }[];
  };
}

const KIND: EmittedKind<ApplicationNetworkPolicyFields> = { GVK: { apiVersion: 'networking.k8s.aws/v1alpha1', kind: 'ApplicationNetworkPolicy' } };

/** An ApplicationNetworkPolicy of EKS Auto Mode, whose egress rules add to those of the NetworkPolicy. With the same name, both would break. */
export const emitEksPolicy: EmitPluginPolicy = (scope, { name, labels }, rules) => emit(scope, 'ByName', KIND, {
  metadata: { name: `${name}-by-name`, labels: labels.all },
  props: () => ({
    spec: {
      podSelector: { matchLabels: labels.selector },
      policyTypes: ['Egress'],
      egress: rules().names.map((rule) => ({
        to: [{ domainNames: [rule.name] }],
        ports: rule.ports.map(({ port, protocol = 'TCP' }) => ({ protocol, port })),
      })),
    },
  }),
});
