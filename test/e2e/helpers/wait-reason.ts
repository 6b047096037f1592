import { get, kubectl, waitFor } from './cluster';
import { engine } from './engine';

const ANNOTATION = 'cdk8s-patterns/why';
/** Two reconcile loops of the controller on a busy machine, after the kubelet or the scheduler has reported the reason. */
const REPORTED_SECONDS = 120;

const annotation = async (): Promise<string | undefined> => (await get(`statefulset/${engine.cluster}`)).metadata.annotations?.[ANNOTATION];

/** The messages of the StatefulSet's Events with the reason `Waiting`. */
async function events(): Promise<string[]> {
  const selector = `involvedObject.kind=StatefulSet,involvedObject.name=${engine.cluster},reason=Waiting`;
  return JSON.parse(await kubectl(['get', 'events', '--field-selector', selector, '-o', 'json'])).items.map((event: any) => event.message);
}

/** Waits until the annotation, an Event and the controller's log have the same reason, which contains all of `words`; returns it. */
export async function waitForReason(...words: string[]): Promise<string> {
  return waitFor(`the reason "${words.join(' … ')}"`, REPORTED_SECONDS, async () => {
    const sentence = await annotation();
    if (!words.every((word) => sentence?.includes(word))) throw new Error(`the annotation is: ${sentence}`);
    if (!(await events()).includes(sentence!)) throw new Error(`no Event has: ${sentence}`);
    const log = await kubectl(['logs', `deployment/${engine.cluster}-controller`, '--tail=-1']);
    if (!log.includes(`wait ${JSON.stringify(sentence)}`)) throw new Error(`the log doesn't have: ${sentence}`);
    return sentence;
  });
}

/** Runs the kubectl command that the annotation names. */
export async function runNamedCommand(): Promise<void> {
  const command = await waitFor('a command in the annotation', REPORTED_SECONDS, async () => /kubectl ([^;]+)/.exec(await annotation() ?? '')?.[1]);
  await kubectl(command.trim().split(' '));
}

/** Waits until the controller reports no reason to wait. */
export const waitForNoReason = (): Promise<true> => waitFor('the annotation to be removed', REPORTED_SECONDS, async () => {
  const sentence = await annotation();
  if (sentence !== undefined) throw new Error(`the annotation is: ${sentence}`);
  return true;
});
