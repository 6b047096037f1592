import { withoutHookPrograms } from '../../../lib/analysis/objects';
import { ROLLED_SECONDS, ROLLOUT_SECONDS, SETTLED_SECONDS } from './time-budgets';
import { KubeObject, NAMESPACE, apply, find, get, isReady, kubectl, list, waitFor } from './cluster';
import type { EngineUnderTest, Settled } from './engine-under-test';
import { ENGINES } from '../engines/list';

const NAME = process.env.E2E_ENGINE ?? 'postgresql';
if (!ENGINES[NAME]) throw new Error(`E2E_ENGINE must be one of ${Object.keys(ENGINES).join(', ')}, got '${NAME}'`);

/** The engine under test. */
export const engine: EngineUnderTest = ENGINES[NAME];

export const MEMBERS = 3;
export const LABELS = { 'app.kubernetes.io/instance': engine.cluster, 'app.kubernetes.io/component': engine.component };
export const SELECTOR = Object.entries(LABELS).map((pair) => pair.join('=')).join(',');

export const memberName = (ordinal: number): string => `${engine.cluster}-${ordinal}`;
export const memberHost = (ordinal: number): string => `${memberName(ordinal)}.${engine.cluster}-headless.${NAMESPACE}.svc`;
export const memberHosts = (members = MEMBERS): string[] => [...Array(members).keys()].map(memberHost);
export const memberPods = (): Promise<KubeObject[]> => list('pods', SELECTOR);

/** Scales the StatefulSet. */
export const scale = (members: number): Promise<string> => kubectl(['scale', `statefulset/${engine.cluster}`, `--replicas=${members}`]);

/** Waits until all member pods are gone. */
export const noPods = (): Promise<true> => waitFor('all members to be gone', SETTLED_SECONDS, async () => (await memberPods()).length === 0);

/** Waits until all members are ready, one is the primary, and the others are up to date. */
export function settled(members = MEMBERS, seconds = SETTLED_SECONDS): Promise<Settled> {
  return waitFor(`${members} settled members`, seconds, async () => {
    const pods = await memberPods();
    const ready = pods.filter(isReady);
    if (pods.length !== members || ready.length !== members) throw new Error(`${ready.length} of ${pods.length} pods ready`);
    return engine.settled(pods);
  });
}

/** Makes a member the primary by a switchover, if it isn't already. */
export async function switchOver(candidate: string, members = MEMBERS): Promise<Settled> {
  const before = await settled(members);
  if (before.primary.metadata.name === candidate) return before;
  await engine.switchover(before, candidate);
  return waitFor(`${candidate} as the primary`, SETTLED_SECONDS, async () => {
    const now = await settled(members);
    return now.primary.metadata.name === candidate && now;
  });
}

/** Whether two revisions differ at most in the preStop hook, for which the controller restarts no member. */
async function runSameServer(one: string, other: string): Promise<boolean> {
  const templateOf = async (name: string): Promise<string> =>
    JSON.stringify(withoutHookPrograms((await get(`controllerrevision/${name}`)).data));
  return one === other || await templateOf(one) === await templateOf(other);
}

/** Waits until every member runs the current template of the StatefulSet. `rollout status` doesn't support the strategy OnDelete. */
export async function rolled(members = MEMBERS, seconds = ROLLED_SECONDS): Promise<Settled> {
  await waitFor('every member on the current template', seconds, async () => {
    const set = await get(`statefulset/${engine.cluster}`);
    if ((set.status.observedGeneration ?? 0) < set.metadata.generation!) throw new Error('the StatefulSet controller hasn\'t observed the change yet');
    const old: KubeObject[] = [];
    for (const pod of await memberPods()) {
      const revision = pod.metadata.labels!['controller-revision-hash'];
      if (!isReady(pod) || !await runSameServer(revision, set.status.updateRevision)) old.push(pod);
    }
    if (old.length) throw new Error(`not updated or not ready: ${old.map((pod) => pod.metadata.name).join(', ')}`);
    return true;
  });
  return settled(members);
}

/** Waits until a Deployment's rollout is complete. */
export const rollout = (name: string): Promise<string> =>
  kubectl(['rollout', 'status', `deployment/${name}`, `--timeout=${ROLLOUT_SECONDS}s`], { seconds: ROLLOUT_SECONDS + 10 });

/** Applies the app with its defaults, for the next scenario. */
export async function restore(): Promise<void> {
  await apply(engine.synth({}));
  for (const name of engine.deployments) await rollout(name);
  await rolled();
}

/** Waits until a pod is replaced by a new one with the same name. */
export const replaced = (pod: KubeObject, seconds = SETTLED_SECONDS): Promise<true> =>
  waitFor(`a new ${pod.metadata.name}`, seconds, async () => {
    const now = await find(`pod/${pod.metadata.name}`);
    return now !== undefined && now.metadata.uid !== pod.metadata.uid;
  });
