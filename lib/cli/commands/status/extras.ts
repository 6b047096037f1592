import type { KubeObject } from '../../../analysis/objects';
import { Snapshot, runningTasks } from '../../progress/diagnosis';
import { Session, kubectlFor } from '../../cluster';
import { ageOf } from '../../progress';
import { textTable } from '../../terminal';

/** Without an answer in this time, the table has no memory. */
const METRICS_SECONDS = 5;

/** Returns the PodMetrics of namespaces, or none if the cluster or the user lacks them. */
export async function podMetrics({ cluster }: Session, namespaces: string[]): Promise<KubeObject[]> {
  const lists = namespaces.map((namespace) =>
    cluster.listPermitted(['PodMetrics.metrics.k8s.io'], { namespace, seconds: METRICS_SECONDS }));
  return (await Promise.all(lists.map((list) => list.then(({ objects }) => objects, () => [])))).flat();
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
