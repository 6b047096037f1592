import type { k8s } from 'cdk8s-plus-28';
import { EmittedKind, emit } from '../../core/manifest';
import { EmitPluginPolicy, EntityRule, NameRule, NodeEntity, RulePort, isWildcard } from './plugin-policy';
import { NAMESPACE_LABEL } from './peer';

/** The fields of the custom resource that the library sets. @see https://docs.cilium.io/en/stable/network/kubernetes/policy/#ciliumnetworkpolicy */
interface CiliumNetworkPolicyFields {
  readonly metadata?: unknown;
  readonly spec: { readonly endpointSelector: Selector; readonly ingress?: Ingress[]; readonly egress?: Egress[] };
}

interface Selector {
  readonly matchLabels?: { [key: string]: string };
  readonly matchExpressions?: { readonly key: string; readonly operator: string; readonly values?: string[] }[];
}

interface Ingress extends Pick<Egress, 'toPorts'> {
  readonly fromEntities: string[];
}

interface Egress {
  readonly toEndpoints?: Selector[];
  readonly toCIDRSet?: { readonly cidr: string }[];
  readonly toEntities?: string[];
  readonly toFQDNs?: { readonly matchName?: string; readonly matchPattern?: string }[];
  readonly toPorts: {
    readonly ports: { readonly port: string; readonly protocol: string }[];
    readonly rules?: { readonly dns: { readonly matchPattern: string }[] };
  }[];
}

const KIND: EmittedKind<CiliumNetworkPolicyFields> = { GVK: { apiVersion: 'cilium.io/v2', kind: 'CiliumNetworkPolicy' } };
/** Cilium's prefixes for the labels of pods and namespaces. */
const POD_LABEL = 'k8s:';
const POD_NAMESPACE = 'k8s:io.kubernetes.pod.namespace';
const NAMESPACE_LABELS = 'k8s:io.cilium.k8s.namespace.labels.';
const DNS_PROXY = { dns: [{ matchPattern: '*' }] };

/**
 * A CiliumNetworkPolicy, whose rules add to those of the NetworkPolicy. Cilium learns the addresses of a host name from the responses that
 * pass its DNS proxy, so the policy needs a DNS rule for each resolver.
 */
export const emitCiliumPolicy: EmitPluginPolicy = (scope, { name, labels }, rules) => emit(scope, 'ByName', KIND, {
  metadata: { name, labels: labels.all },
  props: () => {
    const { names, fromEntities, toEntities, resolvers, nodeDnsPorts } = rules();
    const hasNames = names.length > 0;
    const nodeDns = { toEntities: [NodeEntity.HOST], toPorts: [{ ports: nodeDnsPorts.map(toPort), rules: hasNames ? DNS_PROXY : undefined }] };
    const ingress = fromEntities.map(({ entity, ports }) => ({ fromEntities: [entity], toPorts: [{ ports: ports.map(toPort) }] }));
    const egress = [
      ...hasNames ? resolvers.map(throughProxy) : [], ...nodeDnsPorts.length > 0 ? [nodeDns] : [], ...names.map(toNames), ...toEntities.map(toEntity),
    ];
    return { spec: { endpointSelector: { matchLabels: labels.selector }, ...ingress.length > 0 && { ingress }, ...egress.length > 0 && { egress } } };
  },
});

/** In Cilium, CIDR blocks don't match the nodes of the cluster. */
function toEntity({ entity, ports }: EntityRule): Egress {
  return { toEntities: [entity], toPorts: [{ ports: ports.map(toPort) }] };
}

function toPort({ port, protocol = 'TCP' }: RulePort): { readonly port: string; readonly protocol: string } {
  return { port: String(port), protocol };
}

/** `*.` is one label for Cilium, `**.` any number of them; before Cilium 1.19 it is one as well. */
function toNames({ name, ports }: NameRule): Egress {
  return {
    toFQDNs: [isWildcard(name) ? { matchPattern: `*${name}` } : { matchName: name }],
    toPorts: [{ ports: ports.map(toPort) }],
  };
}

/** Sends the queries to a resolver of the NetworkPolicy through Cilium's DNS proxy. */
function throughProxy({ to = [], ports = [] }: k8s.NetworkPolicyEgressRule): Egress {
  const blocks = to.flatMap(({ ipBlock }) => ipBlock ?? []);
  return {
    ...(blocks.length > 0 ? { toCIDRSet: blocks.map(({ cidr }) => ({ cidr })) } : { toEndpoints: to.map(endpoints) }),
    toPorts: [{
      ports: ports.map(({ port, protocol }) => ({ port: String(port!.value), protocol: protocol! })),
      rules: DNS_PROXY,
    }],
  };
}

function endpoints({ podSelector = {}, namespaceSelector }: k8s.NetworkPolicyPeer): Selector {
  const { matchLabels = {}, matchExpressions = [] } = podSelector;
  const namespaces = namespaceSelector === undefined ? {} : namespaceSelector.matchLabels ?? {};
  const labels = Object.fromEntries([
    ...Object.entries(namespaces).map(([label, value]) => [label === NAMESPACE_LABEL ? POD_NAMESPACE : `${NAMESPACE_LABELS}${label}`, value]),
    ...Object.entries(matchLabels).map(([label, value]) => [`${POD_LABEL}${label}`, value]),
  ]);
  const expressions = [
    // without a namespace label, a selector matches only the namespace of the policy
    ...(namespaceSelector !== undefined && namespaces[NAMESPACE_LABEL] === undefined ? [{ key: POD_NAMESPACE, operator: 'Exists' }] : []),
    ...matchExpressions.map(({ key, operator, values }) => ({ key: `${POD_LABEL}${key}`, operator, values })),
  ];
  return { matchLabels: Object.keys(labels).length > 0 ? labels : undefined, matchExpressions: expressions.length > 0 ? expressions : undefined };
}
