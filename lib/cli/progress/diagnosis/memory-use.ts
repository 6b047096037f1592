import { KubeObject, containersOf, parseQuantity } from '../../../analysis/objects';
import { TASK_LABEL } from './cluster-view';
import { mainContainerOf } from './versions';

const MEBIBYTE = 1024 ** 2;
/** The pods of a construct that only help it. */
const HELPERS = ['backup', 'backups', 'controller', 'credentials', 'drill', 'expansion', 'import', 'pooler'];

/**
 * Returns a text such as `180/512Mi` for each construct and task, by `namespace/name`. It is that of the main container
 * in the pod that is nearest to its limit. `metrics`: the PodMetrics of the Metrics API.
 */
export function memoryUse(live: KubeObject[], metrics: KubeObject[]): Map<string, string> {
  const uses = live.filter(({ kind, status }) => kind === 'Pod' && status?.phase === 'Running').flatMap((pod) => {
    const { name, namespace, labels = {} } = pod.metadata;
    const owner = labels[TASK_LABEL] ?? labels['app.kubernetes.io/instance'];
    const main = containersOf(pod.spec).find((one) => one.name === mainContainerOf(pod)?.name);
    const used = parseQuantity(metrics.find(({ metadata }) =>
      metadata.name === name && metadata.namespace === namespace)
      ?.containers?.find((one: any) => one.name === main?.name)?.usage?.memory);
    const isHelper = labels[TASK_LABEL] === undefined && HELPERS.includes(labels['app.kubernetes.io/component']);
    const limit = parseQuantity(main?.resources?.limits?.memory);
    return used === undefined || owner === undefined || isHelper ? [] : [{ key: `${namespace}/${owner}`, used, limit }];
  });
  const inMebibytes = (bytes: number): number => Math.round(bytes / MEBIBYTE);
  return new Map(uses.sort((a, b) => a.used / (a.limit ?? Infinity) - b.used / (b.limit ?? Infinity) || a.used - b.used)
    .map(({ key, used, limit }) => [key, `${inMebibytes(used)}${limit ? `/${inMebibytes(limit)}` : ''}Mi`]));
}
