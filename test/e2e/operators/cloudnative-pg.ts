import { KubeObject, get, isReady, kubectl, list, waitFor } from '../helpers/cluster';
import { request } from '../helpers/shop';

const CLUSTERS = 'clusters.postgresql.cnpg.io';
export const HEALTHY_SECONDS = 600;

export const instancesOf = (cluster: string): Promise<KubeObject[]> => list('pods', `cnpg.io/cluster=${cluster},cnpg.io/podRole=instance`);

/** Waits until all instances are ready, and returns the primary. */
export const healthyPrimary = (cluster: string): Promise<KubeObject> => waitFor(`the Cluster ${cluster}`, HEALTHY_SECONDS, async () => {
  const { spec, status } = await get(`${CLUSTERS}/${cluster}`);
  if (status.phase !== 'Cluster in healthy state') throw new Error(`${status.phase}: ${status.phaseReason}`);
  const ready = (await instancesOf(cluster)).filter(isReady);
  return ready.length === spec.instances && ready.find(({ metadata }) => metadata.name === status.currentPrimary);
});

/** Deletes the operator's objects, whose pods it would otherwise recreate while the namespace is emptied. */
export async function deleteClusters(): Promise<void> {
  await kubectl(['delete', `poolers.postgresql.cnpg.io,${CLUSTERS}`, '--all']);
}

/** Writes an order to the URL of the orders, and returns its URL. */
export const placeOrder = (orders: string, item: string): Promise<string> => waitFor('an accepted order', 120, async () => {
  const { status, body } = await request('POST', orders, { item });
  return status === 201 && `${orders}/${body.id}`;
});
