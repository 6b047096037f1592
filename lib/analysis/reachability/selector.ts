import { Label, selects } from '../objects';

/** The labels of a pod or a namespace. */
export interface LabelSet {
  readonly [label: string]: string;
}

/** One condition of a label selector. */
export interface Requirement {
  readonly key: string;
  readonly operator: string;
  readonly values: string[];
}

/** Returns the items of a list in a manifest, which may be missing or malformed. */
export function itemsOf(list: unknown): any[] {
  return Array.isArray(list) ? list.filter((item) => item !== null && item !== undefined) : [];
}

/** Reads `matchLabels` and `matchExpressions`. @see https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/ */
export function requirementsOf(selector: any): Requirement[] {
  return [
    ...Object.entries(selector?.matchLabels ?? {}).map(([key, value]) => ({ key, operator: 'In', values: [String(value)] })),
    ...itemsOf(selector?.matchExpressions).map(({ key, operator, values }) => ({ key: String(key), operator, values: itemsOf(values).map(String) })),
  ];
}

/** Whether the labels meet all requirements. */
export function meets(labels: LabelSet, requirements: Requirement[]): boolean {
  return selects({ matchExpressions: requirements }, labels);
}

/** Returns the labels without which the requirements can't be met. */
export function requiredLabels(requirements: Requirement[]): Label[] {
  return requirements.filter(({ operator, values }) => operator === 'In' && values.length === 1)
    .map(({ key, values }) => [key, values[0]]);
}

/** Returns the fewest labels that meet the requirements. */
export function exampleLabels(requirements: Requirement[]): LabelSet {
  return Object.fromEntries(requirements.filter(({ operator }) => ['In', 'Exists'].includes(operator)).map(({ key, values }) => [key, values[0] ?? '']));
}

/** Formats requirements like `kubectl --selector`. */
export function formatSelector(requirements: Requirement[]): string {
  return requirements.map(({ key, operator, values }) => {
    if (values.length === 0) {
      return operator === 'Exists' ? key : `!${key}`;
    }
    return operator === 'In' && values.length === 1 ? `${key}=${values[0]}` : `${key} ${String(operator).toLowerCase()} (${values.join(',')})`;
  }).join(',');
}
