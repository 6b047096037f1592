// @engines postgresql-18
// @needs snapshots readme postgresql-17
import { HostSpread } from '../../../lib';
import { get, kubectl, list, sleep, waitFor } from '../helpers/cluster';
import { MEMBERS, memberPods, settled } from '../helpers/engine';
import { deleteGracefully } from '../helpers/faults';
import { print, scenarioIf } from '../helpers/scenario';
import { withOwnApp } from '../helpers/shared-app';
import type { ShopOptions } from '../helpers/shop-under-test';
import { restartApp } from '../helpers/start-app';
import { waitForReason } from '../helpers/wait-reason';
import { NO_SHARED_CLASS, SHARED_CLASS, hasSharedClass, spreadMembers } from '../helpers/volumes';

const ZONE = 'topology.kubernetes.io/zone';
const TAINT = 'e2e.cdk8s-patterns/maintenance=true:NoSchedule';
/** Ten reconcile loops of the controller after it has reported the reason. */
const OBSERVED_SECONDS = 30;

const claimOf = (member: string): ReturnType<typeof get> => get(`persistentvolumeclaim/data-${member}`);
const zoneOf = async (node: string): Promise<string> => (await get(`node/${node}`)).metadata.labels![ZONE];

/** Ties a member's volume to the nodes of these zones, as a zonal disk is. */
async function tieVolume(member: string, zones: string[]): Promise<void> {
  const nodeSelectorTerms = [{ matchExpressions: [{ key: ZONE, operator: 'In', values: zones }] }];
  const { spec: { volumeName } } = await claimOf(member);
  await kubectl(['patch', `persistentvolume/${volumeName}`, '--type=merge', '-p', JSON.stringify({ spec: { nodeAffinity: { required: { nodeSelectorTerms } } } })]);
}

withOwnApp();

describe('zonal disks, with two members in one zone', () => {
  beforeAll(async () => {
    if (!hasSharedClass()) return;
    await restartApp<ShopOptions>({ storageClass: SHARED_CLASS, hostSpread: HostSpread.REQUIRED });
    await spreadMembers();
  });

  scenarioIf(hasSharedClass(), NO_SHARED_CLASS, 'the volume of a healthy member is kept while its node is tainted', async () => {
    const pods = await memberPods();
    const zones = await Promise.all(pods.map((pod) => zoneOf(pod.spec.nodeName)));
    // the last two share a zone of two nodes
    const shared = zones.slice(-2);
    await Promise.all(pods.map((pod, i) => tieVolume(pod.metadata.name, shared.includes(zones[i]) ? shared : [zones[i]])));
    const member = pods.at(-1)!;
    const { name } = member.metadata;
    const before = (await claimOf(name)).metadata.uid;
    let reason: string;
    await kubectl(['taint', 'node', member.spec.nodeName, TAINT]);
    try {
      await deleteGracefully(name);
      reason = await waitForReason(`${name} can't be scheduled`);
      await sleep(OBSERVED_SECONDS);
      const { uid, deletionTimestamp } = (await claimOf(name)).metadata;
      expect({ uid, deletionTimestamp }).toEqual({ uid: before, deletionTimestamp: undefined });
    } finally {
      await kubectl(['taint', 'node', member.spec.nodeName, `${TAINT}-`]);
    }
    await waitFor(`a node for ${name}`, OBSERVED_SECONDS, async () => (await get(`pod/${name}`)).spec.nodeName);
    await settled(MEMBERS);
    expect((await claimOf(name)).metadata.uid).toBe(before);
    expect((await list('persistentvolumeclaims')).filter(({ metadata }) => metadata.deletionTimestamp)).toEqual([]);
    print(44, `"${reason}"; the volume was kept, and ${name} uses it again`);
  });
});
