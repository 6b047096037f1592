import { ENDPOINTS_UPDATED_SECONDS, UNREADY } from '../helpers/time-budgets';
import { KubeObject, find, isReady, list, sleep, waitFor } from '../helpers/cluster';
import { rollout } from '../helpers/engine';
import { API } from '../helpers/shop';
import { Traffic, TrafficWindow } from './traffic';

const STEADY_SECONDS = 3;
/** Time for the readiness probe, the liveness probe and the termination grace period. */
const REPLACED_SECONDS = 180;

/** Prepares a fault of a pod, and returns the function that causes it. */
export type ApiFault = (pod: KubeObject) => Promise<() => Promise<unknown>>;

/** The result of `loseApiPod`: seconds until the pod was removed from the Service, and until the pod or container was replaced. */
export interface LostApiPod {
  readonly removedAfter: number;
  readonly replaced: number;
  readonly before: TrafficWindow;
  readonly until: TrafficWindow;
  readonly after: TrafficWindow;
}

/** The restart count of the pod's container; undefined if the pod is gone. */
async function starts(pod: KubeObject): Promise<number | undefined> {
  const now = await find(`pod/${pod.metadata.name}`);
  return now?.metadata.uid === pod.metadata.uid ? now.status.containerStatuses[0].restartCount : undefined;
}

async function takesRequests(pod: KubeObject): Promise<boolean> {
  const slices = await list('endpointslices', 'kubernetes.io/service-name=api') as any[];
  return slices.flatMap((slice) => slice.endpoints ?? []).some((e) => e.targetRef?.uid === pod.metadata.uid && e.conditions?.ready !== false);
}

/** Causes a fault of one of the API's pods under load. */
export async function loseApiPod(traffic: Traffic, fault: ApiFault): Promise<LostApiPod> {
  const pod = (await list('pods', API)).find(isReady)!;
  const startsBefore = (await starts(pod))!;
  const isAnother = async (): Promise<boolean> => (await starts(pod)) !== startsBefore;
  const signal = await fault(pod);
  await traffic.mark('before');
  await sleep(STEADY_SECONDS);

  await traffic.mark('until removed');
  const began = Date.now();
  const passed = (): number => (Date.now() - began) / 1000;
  await signal();
  await waitFor('the pod to be removed from the Service', REPLACED_SECONDS, async () => !await takesRequests(pod) || isAnother());
  const removedAfter = passed();
  await sleep(ENDPOINTS_UPDATED_SECONDS);

  await traffic.mark('removed');
  await waitFor('another pod or container', REPLACED_SECONDS, isAnother);
  await rollout('api');
  const replaced = passed();
  await sleep(STEADY_SECONDS);
  const after = await traffic.finish('removed');
  return { removedAfter, replaced, after, before: await traffic.window('before'), until: await traffic.window('until removed') };
}

/** Guarantee: the pod is removed from the Service in time, and no request fails afterwards. */
export function expectRemoved({ removedAfter, before, after }: LostApiPod): void {
  expect({ before: before.failed, after: after.failed }).toEqual({ before: 0, after: 0 });
  expect(removedAfter).toBeLessThanOrEqual(UNREADY.budget);
}
