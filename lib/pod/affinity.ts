import type { k8s } from 'cdk8s-plus-28';
import { Check, isLabelValue, quote } from '../core';
import { unlessEmpty } from './container';
import { HOST } from './spread';

/** How a label of a node is compared. */
export enum NodeOperator {
  /** The label has one of the values. */
  IN = 'In',
  /** The label is missing, or has none of the values. */
  NOT_IN = 'NotIn',
  /** The node has the label. */
  EXISTS = 'Exists',
  /** The node doesn't have the label. */
  DOES_NOT_EXIST = 'DoesNotExist',
  /** The label is a greater number than the value. */
  GT = 'Gt',
  /** The label is a smaller number than the value. */
  LT = 'Lt',
}

/** A requirement or a preference for nodes. */
export interface NodeAffinity {
  /** The label of the nodes: `karpenter.sh/capacity-type`. */
  readonly key: string;

  /**
   * How the label is compared.
   *
   * @default - `IN` with `values`, else `EXISTS`
   */
  readonly operator?: NodeOperator;

  /**
   * The values to compare the label with.
   *
   * @default - no values
   */
  readonly values?: string[];

  /**
   * Makes it a preference of this strength, from 1 to 100 (`preferredDuringSchedulingIgnoredDuringExecution`).
   *
   * @default - it is required
   */
  readonly weight?: number;
}

/** Other pods to run near to, or away from. */
export interface PodAffinity {
  /** The labels of the other pods: `{ 'app.kubernetes.io/instance': 'cache' }`. */
  readonly labels: { [label: string]: string };

  /**
   * The namespaces of the other pods.
   *
   * @default - the same namespace
   */
  readonly namespaces?: string[];

  /**
   * The node label whose equal values count as near.
   *
   * @default 'kubernetes.io/hostname'
   */
  readonly topologyKey?: string;

  /**
   * Makes it a preference of this strength, from 1 to 100 (`preferredDuringSchedulingIgnoredDuringExecution`).
   *
   * @default - it is required
   */
  readonly weight?: number;
}

const MAX_WEIGHT = 100;
export const REQUIRED_TERMS = 'requiredDuringSchedulingIgnoredDuringExecution';
export const PREFERRED_TERMS = 'preferredDuringSchedulingIgnoredDuringExecution';

/** The affinities in `Scheduling`. */
interface Affinities {
  readonly nodeAffinity?: NodeAffinity[];
  readonly podAffinity?: PodAffinity[];
  readonly podAntiAffinity?: PodAffinity[];
}

export function checkAffinities(check: Check, prop: string, { nodeAffinity = [], podAffinity = [], podAntiAffinity = [] }: Affinities): void {
  check.all(
    () => check.list(`${prop}.nodeAffinity`, nodeAffinity, (item, term) => checkNodeTerm(check, item, check.props(item, term))),
    () => check.each(Object.entries({ podAffinity, podAntiAffinity }), ([field, terms]) =>
      check.list(`${prop}.${field}`, terms, (item, term) => checkPodTerm(check, item, check.props(item, term)))),
  );
}

function checkNodeTerm(check: Check, prop: string, term: NodeAffinity): void {
  const { key, operator, values = [] } = expressionOf(term);
  check.qualifiedName(`${prop}.key`, key);
  check.oneOf(`${prop}.operator`, operator, Object.values(NodeOperator));
  check.list(`${prop}.values`, values, (item, value) => check.that(isLabelValue(value), `${item} must be a label value such as 'spot', got ${quote(value)}`));
  check.integer(`${prop}.weight`, term.weight ?? 1, 1, MAX_WEIGHT);
  const expect = (holds: boolean, what: string) => check.that(holds, `${prop}.values must ${what} for the operator ${operator}, got ${quote(values)}`);
  if (operator === NodeOperator.IN || operator === NodeOperator.NOT_IN) {
    expect(values.length > 0, 'have a value');
  } else if (operator === NodeOperator.GT || operator === NodeOperator.LT) {
    expect(/^\d{1,18}$/.test(values.join()), 'have one whole number');
  } else {
    expect(term.values === undefined, 'be left out');
  }
}

function checkPodTerm(check: Check, prop: string, { labels, namespaces = [], topologyKey = HOST, weight = 1 }: PodAffinity): void {
  check.labels(`${prop}.labels`, labels);
  check.that(Object.keys(labels).length > 0, `${prop}.labels is empty, which would match every pod: name a label`);
  check.list(`${prop}.namespaces`, namespaces, (item, name) => check.namespace(item, name));
  check.qualifiedName(`${prop}.topologyKey`, topologyKey);
  check.integer(`${prop}.weight`, weight, 1, MAX_WEIGHT);
}

/** Adds the user's affinities to those for zones and for the spread over nodes. */
export function withAffinities(own: k8s.Affinity, scheduling: Affinities): k8s.Affinity | undefined {
  const { nodeAffinity = [], podAffinity = [], podAntiAffinity = [] } = scheduling;
  if (nodeAffinity.length + podAffinity.length + podAntiAffinity.length === 0) {
    return unlessBlank(own);
  }
  return unlessBlank({
    nodeAffinity: withNodeTerms(own.nodeAffinity, nodeAffinity),
    podAffinity: withPodTerms(own.podAffinity, podAffinity),
    podAntiAffinity: withPodTerms(own.podAntiAffinity, podAntiAffinity),
  });
}

function withNodeTerms(own: k8s.NodeAffinity | undefined, terms: NodeAffinity[]): k8s.NodeAffinity | undefined {
  // in one term, because a node has to match only one of several
  const matchExpressions = [...own?.[REQUIRED_TERMS]?.nodeSelectorTerms[0].matchExpressions ?? [], ...terms.filter(isRequired).map(expressionOf)];
  return unlessBlank({
    [REQUIRED_TERMS]: matchExpressions.length > 0 ? { nodeSelectorTerms: [{ matchExpressions }] } : undefined,
    [PREFERRED_TERMS]: unlessEmpty(terms.filter((term) => !isRequired(term))
      .map((term) => ({ weight: term.weight!, preference: { matchExpressions: [expressionOf(term)] } }))),
  });
}

function withPodTerms(own: k8s.PodAffinity | undefined, terms: PodAffinity[]): k8s.PodAffinity | undefined {
  const render = ({ labels, namespaces = [], topologyKey = HOST }: PodAffinity): k8s.PodAffinityTerm =>
    ({ topologyKey, labelSelector: { matchLabels: labels }, namespaces: unlessEmpty(namespaces) });
  const preferred = terms.filter((term) => !isRequired(term)).map((term) => ({ weight: term.weight!, podAffinityTerm: render(term) }));
  return unlessBlank({
    [REQUIRED_TERMS]: unlessEmpty([...own?.[REQUIRED_TERMS] ?? [], ...terms.filter(isRequired).map(render)]),
    [PREFERRED_TERMS]: unlessEmpty([...own?.[PREFERRED_TERMS] ?? [], ...preferred]),
  });
}

function expressionOf({ key, values, operator }: NodeAffinity): k8s.NodeSelectorRequirement {
  return { key, values, operator: operator ?? (values === undefined ? NodeOperator.EXISTS : NodeOperator.IN) };
}

function isRequired({ weight }: { readonly weight?: number }): boolean {
  return weight === undefined;
}

function unlessBlank<T extends object>(fields: T): T | undefined {
  return Object.values(fields).some((value) => value !== undefined) ? fields : undefined;
}
