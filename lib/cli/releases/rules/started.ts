import { AWAIT_ROLLOUT, AWAIT_SERVERS, KubeObject, ObjectSet } from '../../../analysis/objects';
import { statusesOf } from '../../progress/diagnosis';

/** Whether the status of a container shows a run. */
export const hasRun = ({ state, lastState }: any): boolean =>
  Boolean(state?.running ?? state?.terminated ?? lastState?.terminated);

/** Whether the command of a Job may have run. A pod that is gone counts, and so does one that no longer waits for a rollout. */
export function hasStarted({ metadata: { uid }, status: { succeeded = 0, failed = 0 } = {} }: KubeObject, live: ObjectSet): boolean {
  const pods = live.ofType('Pod').filter(({ metadata }) => metadata.ownerReferences?.[0].uid === uid);
  return succeeded + failed > 0 || pods.map(statusesOf).some((containers) => {
    const gate = containers.find(({ name }) => name === AWAIT_ROLLOUT);
    return gate ? gate.state?.terminated !== undefined : containers.some((one) => one.name !== AWAIT_SERVERS && hasRun(one));
  });
}
