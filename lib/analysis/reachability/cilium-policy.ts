import { DIRECTIONS, Direction, NAMESPACE_NAME, PolicySpec, Rule, RulePeer, RulePort, inNamespace } from './policy';
import { Requirement, itemsOf, requirementsOf } from './selector';

const LABEL_SOURCE = /^(k8s|any):/;
const POD_NAMESPACE = 'io.kubernetes.pod.namespace';
const NAMESPACE_LABELS = 'io.cilium.k8s.namespace.labels.';

/** Reads the layers 3 and 4 of a CiliumNetworkPolicy. @see https://docs.cilium.io/en/stable/security/policy/layer3/ */
export function readCiliumPolicy(spec: any, namespace: string): PolicySpec {
  const read = (direction: Direction, side: string): Rule[] => [
    ...itemsOf(spec[direction]).map((rule) => readRule(rule, side, namespace)),
    ...itemsOf(spec[`${direction}Deny`]).map((rule) => ({ ...readRule(rule, side, namespace), denies: true })),
  ];
  const rules = { ingress: read('ingress', 'from'), egress: read('egress', 'to') };
  const isolates = DIRECTIONS.filter((direction) => spec.enableDefaultDeny?.[direction] ?? rules[direction].length > 0);
  return { pods: readSelector(spec.endpointSelector, namespace).pods, isolates, ...rules };
}

function readRule(rule: any, side: string, namespace: string): Rule {
  const ports = itemsOf(rule.toPorts).flatMap((one) => itemsOf(one.ports)).map(readPort);
  const peers = (field: string, read: (item: any) => RulePeer): RulePeer[] => itemsOf(rule[`${side}${field}`]).map(read);
  // a rule with only ports applies to all peers, and an empty rule to none
  const hasOnlyPorts = ports.length > 0 && !Object.keys(rule).some((field) => field !== 'toPorts' && field.startsWith(side));
  return {
    ports,
    peers: hasOnlyPorts ? [{ type: 'anywhere' }] : [
      ...peers('Endpoints', (selector) => ({ type: 'pods', ...readSelector(selector, namespace) })),
      ...peers('CIDR', (cidr) => ({ type: 'block', cidr: String(cidr), except: [] })),
      ...peers('CIDRSet', ({ cidr, except }) => ({ type: 'block', cidr: String(cidr), except: itemsOf(except).map(String) })),
      ...peers('Entities', (entity) => entity === 'all' ? { type: 'anywhere' } : { type: 'entity', entity: String(entity) }),
      ...peers('FQDNs', ({ matchName, matchPattern }) => ({ type: 'name', pattern: matchPattern === '*' ? '**.*' : String(matchName ?? matchPattern) })),
    ],
  };
}

/** Port 0 stands for all ports. */
function readPort({ port, endPort, protocol }: any): RulePort {
  return { port: /^\d+$/.test(String(port)) ? Number(port) || undefined : port, endPort, protocol: protocol === 'ANY' ? undefined : protocol };
}

/** Cilium selects namespaces by special labels of pods. Without them, a selector matches only the namespace of its policy. */
function readSelector(selector: any, namespace: string): { readonly namespaces: Requirement[]; readonly pods: Requirement[] } {
  const all = requirementsOf(selector).map((one) => ({ ...one, key: one.key.replace(LABEL_SOURCE, '') }));
  const isOfNamespace = ({ key }: Requirement): boolean => key === POD_NAMESPACE || key.startsWith(NAMESPACE_LABELS);
  const namespaces = all.filter(isOfNamespace)
    .map((one) => ({ ...one, key: one.key === POD_NAMESPACE ? NAMESPACE_NAME : one.key.slice(NAMESPACE_LABELS.length) }));
  return { namespaces: namespaces.length > 0 ? namespaces : inNamespace(namespace), pods: all.filter((one) => !isOfNamespace(one)) };
}
