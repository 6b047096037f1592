import type { KubeObject } from '../../../analysis/objects';
import { Snapshot, runningTasks } from '../../../analysis/status';
import { Session, kubectlFor } from '../../cluster';
import { ageOf } from '../../progress';
import { textTable } from '../../terminal';

/** Without an answer in this time, the table has no memory. */
const METRICS_SECONDS = 5;

/** Returns the PodMetrics of namespaces, or none if the cluster or the user lacks them. */
export async function podMetrics({ kubectl }: Session, namespaces: string[]): Promise<KubeObject[]> {
  const lists = await Promise.all(namespaces.map(async (namespace) => {
    const path = `/apis/metrics.k8s.io/v1beta1/namespaces/${namespace}/pods`;
    return JSON.parse((await kubectl.attempt(['get', '--raw', path], { seconds: METRICS_SECONDS })).stdout).items;
  }).map((list) => list.catch(() => [])));
  return lists.flatMap((items) => items ?? []);
}

/** Returns the table of the tasks, consoles and copies of a session's namespace, if there are any. */
export function tasksReport(session: Session, { live, now }: Snapshot, memory: Map<string, string>): string[] {
  const { namespace } = session;
  const rows = runningTasks(live.filter(({ metadata }) => metadata.namespace === namespace)).map((task) => [
    task.name, task.kind, task.subject, ageOf(task.startedAt, now), memory.get(`${namespace}/${task.name}`) ?? '',
    kubectlFor(session, 'delete', 'job', task.name),
  ]);
  const headings = ['NAME', 'KIND', 'RUNS', 'STARTED', 'MEMORY', 'TO STOP IT'];
  return rows.length === 0 ? [] : [textTable({ title: 'Tasks', rows: [headings, ...rows] }), ''];
}
