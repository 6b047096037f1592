/** Whether a label selector, with `matchLabels` and `matchExpressions`, selects the labels. An empty selector selects all labels. */
export function selects(selector: any, labels: { [key: string]: string } | undefined): boolean {
  const has = (key: string): boolean => Object.hasOwn(labels ?? {}, key);
  const valueOf = (key: string): string | undefined => has(key) ? labels![key] : undefined;
  return Object.entries(selector?.matchLabels ?? {}).every(([key, value]) => valueOf(key) === value)
    && (selector?.matchExpressions ?? []).every(({ key, operator, values: listed }: any) =>
      ['In', 'NotIn'].includes(operator)
        ? (listed ?? []).includes(valueOf(key)) === (operator === 'In')
        : has(key) === (operator === 'Exists'));
}

/** The label with the name of a pod, which the StatefulSet controller sets. */
export const POD_NAME_LABEL = 'statefulset.kubernetes.io/pod-name';
