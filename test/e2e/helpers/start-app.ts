import { UP } from './time-budgets';
import { startClient } from './clients';
import { apply, find, isReady, list, resetNamespaces, waitFor } from './cluster';
import { engine, rolled } from './engine';
import type { AppOptions } from './engine-under-test';
import { installPrograms } from './load';

/** Long enough to measure a start that is too slow, instead of a timeout. */
const PATIENCE_SECONDS = 5 * UP.expected;

/** Waits until the selected pods are ready and their workloads complete. */
async function allRun(seconds: number, selector = ''): Promise<void> {
  await waitFor('every pod of the app', seconds, async () => {
    const pods = await list('pods', selector);
    const waiting = pods.filter((pod) => pod.status.phase !== 'Succeeded' && !isReady(pod)).map((pod) => pod.metadata.name);
    if (waiting.length) throw new Error(`not ready: ${waiting.join(', ')}`);
    for (const owner of [...await list('deployments', selector), ...await list('statefulsets')]) {
      if (owner.status.readyReplicas !== owner.spec.replicas) throw new Error(`${owner.metadata.name}: ${owner.status.readyReplicas ?? 0} ready`);
    }
    return pods.length > 0;
  });
}

/** Applies the app, and starts the client pod; returns how many seconds it took until the app and the members were ready. */
export const start = <Options extends AppOptions>(options?: Options): Promise<number> =>
  startManifests(engine.synth(options ?? {}), options?.members);

/** Like `start`, for rendered manifests. */
export async function startManifests(manifests: string, members?: number): Promise<number> {
  const started = Date.now();
  await apply(manifests);
  await allRun(PATIENCE_SECONDS, 'app.kubernetes.io/component!=controller');
  const seconds = (Date.now() - started) / 1000;
  // a controller is ready a few loops after the app serves
  await allRun(PATIENCE_SECONDS);
  await waitFor('the generated credentials', 30, () => find(`secret/${engine.clients.account}`));
  await installPrograms();
  await startClient();
  await engine.prepare?.();
  await rolled(members);
  return seconds;
}

/** Deletes the app and starts it with other options, for immutable fields such as the StorageClass. */
export async function restartApp<Options extends AppOptions>(options?: Options): Promise<void> {
  await resetNamespaces();
  await start(options);
}
