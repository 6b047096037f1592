// @engines main
// @set-up real/set-up.ts
// @level round
import { KubeObject, apply, exec, get, kubectl, sleep } from '../helpers/cluster';
import { synthCluster } from '../helpers/cluster-under-test';
import { MEMBERS, engine, memberName, noPods, scale, settled, switchOver } from '../helpers/engine';
import { Ledger, expectNoLoss, rowSummary } from '../helpers/ledger';
import { print, scenario } from '../helpers/scenario';
import { startManifests } from '../helpers/start-app';
import { ROLLED_SECONDS } from '../helpers/time-budgets';
import { waitForNoReason, waitForReason } from '../helpers/wait-reason';
import { recordScrapes } from '../monitoring/record-scrapes';

/** Longer than any engine's election. */
const HEAD_START_SECONDS = 60;
const members = [...Array(MEMBERS).keys()].map(memberName);
const [first, ...others] = members;

/** The container of a member that mounts its volume, with only that mount. */
function volumeContainer({ spec }: KubeObject) {
  const isData = ({ name }: { name: string }) => name === 'data';
  const { name, image, securityContext, volumeMounts } =
    spec.containers.find((one: any) => one.volumeMounts.some(isData));
  return { name, image, securityContext, volumeMounts: volumeMounts.filter(isData) };
}

async function inVolume(member: string, script: string): Promise<string> {
  const { name: container, volumeMounts: [{ mountPath }] } = volumeContainer(await get(`pod/${member}`));
  return exec(member, ['sh', '-ec', `cd ${mountPath}; own=$(ls | grep -v lost+found); ${script}`], { container });
}

/** While the member runs, because a restart would begin a new term or timeline. */
const copy = (member: string) => inVolume(member, 'rm -rf .copy; mkdir .copy; cp -a $own .copy');
const revert = (member: string) => inVolume(member, 'rm -rf $own; mv .copy/* .');

/** Stops the members. An idle pod with each one's name and volume keeps the StatefulSet from starting it. */
async function replaceByIdlePods(): Promise<void> {
  const pod = await get(`pod/${first}`);
  await scale(0);
  await noPods();
  for (const name of members) {
    const spec = {
      securityContext: pod.spec.securityContext,
      terminationGracePeriodSeconds: 1,
      containers: [{ ...volumeContainer(pod), command: ['sleep', '3600'] }],
      volumes: [{ name: 'data', persistentVolumeClaim: { claimName: `data-${name}` } }],
    };
    await apply(JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec }));
  }
  await kubectl(['wait', '--for=condition=Ready', '--timeout=100s', 'pod', ...members], { seconds: 110 });
}

async function start(...names: string[]): Promise<void> {
  await kubectl(['delete', 'pod', ...names]);
  await scale(MEMBERS);
  await kubectl(['annotate', `statefulset/${engine.cluster}`, '--overwrite', `retry=${Date.now()}`]);
}

describe('old copies of volumes', () => {
  beforeAll(() => startManifests(synthCluster({ resources: { cpu: '200m' } })));

  scenario('lose no write if only the last primary has one, and starts before the others', async () => {
    if ((await settled()).primary.metadata.name !== first) await switchOver(first);
    await copy(first);
    const ledger = await Ledger.open();
    try {
      await sleep(10);
      await recordScrapes('healthy');
      await ledger.mark('old volume');
      await replaceByIdlePods();
      await revert(first);
      await start(first);
      await sleep(HEAD_START_SECONDS);
      await recordScrapes('alone');
      if (engine.clients.driver === 'postgresql') print('operations', await waitForReason('an old copy of its volume'));
      await start(...others);
      await settled(MEMBERS, ROLLED_SECONDS);
      await ledger.waitForWrites();
      const rows = await ledger.verify();
      print('operations', `one old volume: ${rowSummary(rows)}`);
      expectNoLoss(rows);
    } finally {
      await ledger.close();
    }
    await waitForNoReason();
  });

  scenario('start without a manual step if all members have one', async () => {
    await Promise.all(members.map(copy));
    await (await Ledger.open()).close();
    await replaceByIdlePods();
    await Promise.all(members.map(revert));
    await start(...members);
    await settled(MEMBERS, ROLLED_SECONDS);
    await waitForNoReason();
  });
});
