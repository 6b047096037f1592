import { KubeObject, ObjectSet, podTemplateOf, selects } from '../../../analysis/objects';
import type { LabelSet } from '../../../analysis/reachability';
import { TASK_LABEL } from '../../progress/diagnosis';

/** The owners of shared connections admit their clients by this label alone, in namespaces that we may not write to. */
export const INSTANCE = 'app.kubernetes.io/instance';
const COMPONENT = 'app.kubernetes.io/component';
/** The labels that controllers add to their templates. */
const OF_CONTROLLERS = /^(pod-template-hash|controller-uid|job-name|batch\.kubernetes\.io\/.*)$/;

/** Returns the labels of a workload's pods, without those of its controller. */
export function labelsOfPods(workload: KubeObject): LabelSet {
  return without(podTemplateOf(workload)!.metadata?.labels ?? {}, (key) => OF_CONTROLLERS.test(key));
}

/**
 * Returns the labels of a task's pod: those of the app, except that no Service, budget or workload selects them.
 * An autoscaler has the selector of its workload. Other labels remain, because admission policies may require them.
 */
export function labelsOfTask(task: string, app: LabelSet, objects: ObjectSet): LabelSet {
  const selectors = [
    ...objects.ofType('Service').map(({ spec }) => ({ matchLabels: spec.selector })),
    ...objects.ofType('Deployment', 'StatefulSet', 'PodDisruptionBudget').map(({ spec }) => spec.selector),
  ];
  let labels: LabelSet = { ...app, [COMPONENT]: 'run', [TASK_LABEL]: task };
  // no label that is removed escapes a selector such as the empty one
  for (const selector of selectors.filter((one) => !selects(one, {}))) {
    const keys = Object.keys(labels).sort((a, b) => Number(a === INSTANCE) - Number(b === INSTANCE));
    const needed = keys.find((key) => !selects(selector, without(labels, (one) => one === key)));
    labels = selects(selector, labels) ? without(labels, (key) => key === needed) : labels;
  }
  return labels;
}

/** Returns the labels of a task's Job and policies. With recommended labels, tools would take them for the app's. */
export function labelsOfObjects(pod: LabelSet): LabelSet {
  return without(pod, (key) => key.startsWith('app.kubernetes.io/'));
}

function without(labels: LabelSet, isRemoved: (key: string) => boolean): LabelSet {
  return Object.fromEntries(Object.entries(labels).filter(([key]) => !isRemoved(key)));
}
