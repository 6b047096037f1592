import { KubeObject, get, kubectl, list, waitFor } from './cluster';
import { memberPods, replaced, settled } from './engine';
import { cordon, deleteByForce, faults, uncordon } from './faults';

/** How long the deletion of an unused claim and the creation of its replacement may take. */
const ANOTHER_CLAIM_SECONDS = 120;

/** The StorageClass whose volumes several nodes can mount. */
export const SHARED_CLASS = process.env.E2E_SHARED_CLASS ?? 'csi';

/** Whether that class exists; the set-up checks this. */
export const hasSharedClass = (): boolean => Boolean(process.env.E2E_HAS_SHARED_CLASS);
export const NO_SHARED_CLASS = `there is no StorageClass ${SHARED_CLASS}`;

const claimOf = (pod: string): string => `persistentvolumeclaim/data-${pod}`;

/** Deletes a member's claim with its data; returns a function that waits for the new claim. */
export async function deleteClaim(pod: string): Promise<() => Promise<unknown>> {
  const uid = async (): Promise<string> => (await get(claimOf(pod))).metadata.uid;
  const previous = await uid();
  await faults.deleteClaim(pod);
  return () => waitFor(`a new claim of ${pod}`, ANOTHER_CLAIM_SECONDS, async () => await uid() !== previous);
}

/** Deletes the remaining claims of removed members, so that new pods aren't bound to the nodes of the old volumes. */
export async function deleteLeftClaims(members: string[]): Promise<void> {
  await kubectl(['delete', ...members.map(claimOf), '--ignore-not-found']);
}

/** Deletes a member's claim and its pod, like the loss of a node with its disk. */
export async function deleteWithClaim(pod: string): Promise<void> {
  const before = (await memberPods()).find((p) => p.metadata.name === pod)!;
  const another = await deleteClaim(pod);
  await deleteByForce(pod);
  await replaced(before);
  await another();
}

/** Spreads the members over the nodes. Two members may share a node after the loss of a volume: one of them gets a new volume on another node. */
export async function spreadMembers(): Promise<void> {
  for (;;) {
    const { primary } = await settled();
    const pods = await memberPods();
    const shares = (pod: KubeObject): boolean => pods.some((other) => other !== pod && other.spec.nodeName === pod.spec.nodeName);
    const one = pods.find((pod) => shares(pod) && pod.metadata.name !== primary.metadata.name);
    if (!one) return;
    await cordon(one.spec.nodeName);
    try {
      await deleteWithClaim(one.metadata.name);
      await waitFor(`${one.metadata.name} to be scheduled`, ANOTHER_CLAIM_SECONDS, async () => (await get(`pod/${one.metadata.name}`)).spec.nodeName);
    } finally {
      await uncordon(one.spec.nodeName);
    }
  }
}

/** Moves a member with a new volume to the node of another member. */
export async function moveToNodeOf(one: string, other: string): Promise<void> {
  const { nodeName } = (await get(`pod/${other}`)).spec;
  await onlyOn(nodeName, async () => {
    await deleteWithClaim(one);
    await waitFor(`${one} on ${nodeName}`, ANOTHER_CLAIM_SECONDS, async () => (await get(`pod/${one}`)).spec.nodeName === nodeName);
  });
  await settled();
}

/** Runs `body` while pods can be scheduled only to this node. */
export async function onlyOn(node: string, body: () => Promise<void>): Promise<void> {
  const others = (await list('nodes')).filter((other) => other.metadata.name !== node && !other.spec.unschedulable).map((other) => other.metadata.name);
  await Promise.all(others.map(cordon));
  try {
    await body();
  } finally {
    await Promise.all(others.map(uncordon));
  }
}
