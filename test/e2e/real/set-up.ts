import { createNamespaces, find, kubectl } from '../helpers/cluster';
import { LOAD_LABELS, CLIENT, IDLE, installPrograms, startPod } from '../helpers/load';

/** Creates the namespaces and the client pod; each test deploys its own application. With E2E_KEEP, existing ones are reused. */
export default async function setUp(): Promise<void> {
  await kubectl(['version']); // fails fast if there is no cluster
  if (process.env.E2E_KEEP && await find(`pod/${CLIENT}`)) return;
  await prepareNamespaces();
}

/** Creates the namespaces again, with only the client pod. */
export async function prepareNamespaces(): Promise<void> {
  await createNamespaces();
  await installPrograms();
  await startPod(CLIENT, IDLE, { labels: LOAD_LABELS });
}
