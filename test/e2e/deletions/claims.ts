import { apply, find, get, kubectl, waitFor } from '../helpers/cluster';
import { engine, memberName } from '../helpers/engine';
import { SETTLED_SECONDS } from '../helpers/time-budgets';

export const claimUid = async (ordinal: number): Promise<string | undefined> =>
  (await find(`pvc/data-${memberName(ordinal)}`))?.metadata.uid;

export const controllerLog = (): Promise<string> =>
  kubectl(['logs', `deployment/${engine.cluster}-controller`, '--tail=-1']);

/** Creates the claim of a member, as if the scheduler had once put its pod on the node of the first member. */
export async function claimBesideFirstMember(ordinal: number): Promise<void> {
  const [template] = (await get(`statefulset/${engine.cluster}`)).spec.volumeClaimTemplates;
  const name = `data-${memberName(ordinal)}`;
  const annotations = { 'volume.kubernetes.io/selected-node': (await get(`pod/${memberName(0)}`)).spec.nodeName };
  await apply(JSON.stringify({ ...template, metadata: { ...template.metadata, name, annotations } }));
  await waitFor(`a volume for ${name}`, SETTLED_SECONDS, async () => (await get(`pvc/${name}`)).spec.volumeName);
}
