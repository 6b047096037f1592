import { SETTLED_SECONDS } from './time-budgets';
import { get, waitFor } from './cluster';
import { MEMBERS, memberPods, replaced, settled, switchOver } from './engine';
import { deleteGracefully } from './faults';
import { PodSignaller } from './pod-signaller';

/** Replaces the pods of members whose container has restarted, to reset the kubelet's restart back-off. */
export async function resetBackOff(members = MEMBERS): Promise<void> {
  const { primary } = await settled(members);
  const pods = (await memberPods()).filter((pod) => pod.status.containerStatuses[0].restartCount > 0);
  // the primary last: one switchover is enough
  for (const pod of pods.sort((pod) => (pod.metadata.name === primary.metadata.name ? 1 : -1))) {
    await deleteGracefully(pod.metadata.name);
    await replaced(pod);
    await settled(members);
  }
}

/** Restarts after which the back-off (0, 10, 20, 40 s) is longer than the lifetime of the leader lock. */
const DEATHS = 3;

/** Makes a member the primary whose next restart the kubelet delays (CrashLoopBackOff). */
export async function primaryInBackOff(): Promise<void> {
  const { primary, members } = await settled();
  const candidate = members.find((member) => member !== primary.metadata.name)!;
  for (let deaths = 0; deaths < DEATHS; deaths++) {
    const pod = await get(`pod/${candidate}`);
    const signaller = await PodSignaller.prepare([pod]);
    await signaller.send([pod]);
    await signaller.remove();
    await waitFor(`another container of ${candidate}`, SETTLED_SECONDS, async () =>
      (await get(`pod/${candidate}`)).status.containerStatuses[0].restartCount > pod.status.containerStatuses[0].restartCount);
    await settled();
  }
  await switchOver(candidate);
}
