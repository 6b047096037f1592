// A task's pod lacks a label by which policies select the app, so it gets copies of their rules.
import type { k8s } from 'cdk8s-plus-28';
import { KubeObject, selects } from '../../../analysis/objects';
import type { LabelSet } from '../../../analysis/reachability';
import { TASK_LABEL } from '../../progress/diagnosis';
import { INSTANCE, labelsOfObjects } from '../../cluster';
import { InputError } from '../../terminal';

export const NETWORK_POLICY = 'NetworkPolicy.networking.k8s.io';
/** The policies of network plugins that the library renders. */
export const PLUGIN_POLICIES = [
  'CiliumNetworkPolicy.cilium.io', 'FQDNNetworkPolicy.networking.gke.io', 'ApplicationNetworkPolicy.networking.k8s.aws',
];
export const NAMESPACE_NAME = 'kubernetes.io/metadata.name';

/** The pods of an app and of its task, as policies see them. */
export interface Identities {
  readonly app: LabelSet;
  readonly task: LabelSet;
  readonly namespace: string;
  readonly namespaceLabels: LabelSet;
}

/** Returns the policies by which a task reaches what its app reaches, and accepts no connection. */
export function policiesOfTask(identities: Identities, live: KubeObject[]): KubeObject[] {
  const { task, namespace } = identities;
  const policies = live.filter(({ metadata, spec }) => spec && metadata.labels?.[TASK_LABEL] === undefined);
  const own = policies.filter(({ metadata }) => metadata.namespace === namespace);
  const spec = { podSelector: selectorOf(task), policyTypes: ['Ingress'] };
  const copies = [
    { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { namespace }, spec },
    ...own.flatMap((policy) => egressCopy(policy, identities) ?? []),
    ...policies.filter(isStandard).flatMap((policy) => ingressCopy(policy, identities) ?? []),
  ];
  return copies.map(({ apiVersion, kind, metadata, spec: rules }, index) => ({
    apiVersion,
    kind,
    metadata: { name: `${task[TASK_LABEL]}-${index}`, namespace: metadata.namespace, labels: labelsOfObjects(task) },
    spec: rules,
  }));
}

/** Returns the other namespaces with servers of the app, which may know it by a label that its task lacks. */
export function namespacesOfServers(app: LabelSet, namespace: string, policies: KubeObject[]): string[] {
  const peers: k8s.NetworkPolicyPeer[] = policies.filter(isStandard)
    .filter(({ spec }) => selects(spec.podSelector, app))
    .flatMap(({ spec }) => spec.egress ?? []).filter((rule) => !isForDns(rule)).flatMap(({ to }) => to ?? []);
  const isShared = (peer: k8s.NetworkPolicyPeer): boolean =>
    Object.keys(peer.podSelector?.matchLabels ?? {}).join() === INSTANCE;
  const names = peers.filter((peer) => !isShared(peer))
    .flatMap(({ namespaceSelector }) => namespaceSelector?.matchLabels?.[NAMESPACE_NAME] ?? []);
  return [...new Set(names)].filter((name) => name !== namespace).sort();
}

function egressCopy(policy: KubeObject, { app, task }: Identities): KubeObject | undefined {
  const { policyTypes, egress, egressDeny } = policy.spec;
  const field = 'endpointSelector' in policy.spec ? 'endpointSelector' : 'podSelector';
  const [hasApp, hasTask] = [app, task].map((labels) => selects(withoutSource(policy.spec[field]), labels));
  const limitsEgress = policyTypes?.includes('Egress') ?? (egress ?? egressDeny) !== undefined;
  if (hasTask && !hasApp && limitsEgress && egress?.length > 0) {
    throw allowsMore(policy);
  }
  const spec = { [field]: selectorOf(task), policyTypes: policyTypes && ['Egress'], egress, egressDeny };
  return hasApp && !hasTask && limitsEgress ? { ...policy, spec } : undefined;
}

/** The original has isolated these pods already, so the copy takes nothing from their other clients. */
function ingressCopy(policy: KubeObject, identities: Identities): KubeObject | undefined {
  const { app, task, namespace, namespaceLabels } = identities;
  const { podSelector, policyTypes } = policy.spec;
  const isHere = policy.metadata.namespace === namespace;
  const admits = ({ from = [] }: k8s.NetworkPolicyIngressRule, labels: LabelSet): boolean => from.some((peer) =>
    !peer.ipBlock && selects(peer.podSelector, labels)
    && (peer.namespaceSelector ? selects(peer.namespaceSelector, namespaceLabels) : isHere));
  const rules: k8s.NetworkPolicyIngressRule[] = policyTypes.includes('Ingress') ? policy.spec.ingress ?? [] : [];
  if (rules.some((rule) => admits(rule, task) && !admits(rule, app))) {
    throw allowsMore(policy);
  }
  const namespaceSelector = isHere ? undefined : { matchLabels: { [NAMESPACE_NAME]: namespace } };
  const ingress = rules.filter((rule) => admits(rule, app) && !admits(rule, task))
    .map(({ ports }) => ({ from: [{ namespaceSelector, podSelector: selectorOf(task) }], ports }));
  return ingress.length > 0 ? { ...policy, spec: { podSelector, policyTypes: ['Ingress'], ingress } } : undefined;
}

function allowsMore({ kind, metadata }: KubeObject): InputError {
  return new InputError(`the ${kind} ${metadata.namespace}/${metadata.name} would allow the pod of run more `
    + `than the app: let it exclude pods with the label ${TASK_LABEL}`);
}

/** Cilium accepts the source of a label before its key. */
function withoutSource(selector: object = {}): object {
  return JSON.parse(JSON.stringify(selector).replace(/"(k8s|any):/g, '"'));
}

const isStandard = ({ kind }: KubeObject): boolean => kind === 'NetworkPolicy';

const selectorOf = (task: LabelSet): k8s.LabelSelector => ({ matchLabels: { [TASK_LABEL]: task[TASK_LABEL] } });

const isForDns = ({ ports }: { ports?: { port?: unknown }[] }): boolean =>
  ports?.every(({ port }) => port === 53 || port === 5353 || port === 8053) ?? false;
