import { kubectl, list, waitFor } from './cluster';
import { engine } from './engine';

const PODS = `app.kubernetes.io/instance=${engine.cluster},app.kubernetes.io/component=controller`;
const scale = (replicas: number): Promise<string> => kubectl(['scale', `deployment/${engine.cluster}-controller`, `--replicas=${replicas}`]);

/** Stops the controller, and starts it again after `body`. */
export async function withoutController(body: () => Promise<unknown>): Promise<void> {
  await scale(0);
  try {
    await waitFor('the controller to be gone', 60, async () => (await list('pods', PODS)).length === 0);
    await body();
  } finally {
    await scale(1);
  }
}
