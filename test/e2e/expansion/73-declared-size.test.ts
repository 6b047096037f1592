// @engines main
// @needs snapshots
// @needs(postgresql-18) readme postgresql-17
// @set-up real/set-up.ts
import { Chart, Size } from 'cdk8s';
import { Health, StatefulApp, StorageClass, Volume, VolumeExpansion } from '../../../lib';
import { NAMESPACE, apply, get, kubectl, resetNamespaces } from '../helpers/cluster';
import { synthCluster } from '../helpers/cluster-under-test';
import { documentedCommands, runDocumented } from '../helpers/documented-commands';
import { engine, memberName, memberPods, settled } from '../helpers/engine';
import { Ledger, expectNoLoss, rowSummary } from '../helpers/ledger';
import { LOAD_IMAGE } from '../helpers/load';
import { gaps, print, scenario } from '../helpers/scenario';
import { startManifests } from '../helpers/start-app';
import { NO_PAUSE } from '../helpers/time-budgets';
import { SHARED_CLASS, deleteWithClaim } from '../helpers/volumes';
import { waitForCapacities, waitForNoProblem, waitForProblem } from './claims';
import { newApp } from '../helpers/new-app';

/** A copy of a class whose driver expands volumes, so that the test can forbid that. */
const CLASS = `${NAMESPACE}-e2e-expandable`;
const storageClass = StorageClass.existing(CLASS);
const GiB = (amount: number) => Size.gibibytes(amount);
const allowExpansion = (allowVolumeExpansion: boolean) =>
  kubectl(['patch', `storageclass/${CLASS}`, '-p', JSON.stringify({ allowVolumeExpansion })]);

beforeAll(async () => {
  const { metadata: _, ...fields } = await get(`storageclass/${SHARED_CLASS}`);
  await apply(JSON.stringify({ ...fields, metadata: { name: CLASS } }));
});

afterAll(() => kubectl(['delete', `storageclass/${CLASS}`, '--ignore-not-found']));

describe('the volumes of a cluster under load', () => {
  const synth = (size?: number) =>
    synthCluster({ storage: { size: GiB(10), storageClass, expansion: size === undefined ? undefined : { size: GiB(size) } } });
  const reach = (size: string) => waitForCapacities(engine.cluster, size, size, size);
  let ledger: Ledger;

  beforeAll(async () => {
    await resetNamespaces();
    await startManifests(synth());
    ledger = await Ledger.open();
  });

  afterAll(() => ledger?.close());

  scenario('grow by a plain apply, without a restart or a pause', async () => {
    const uids = async () => (await memberPods()).map(({ metadata }) => metadata.uid);
    const [before, began] = [await uids(), Date.now()];
    await ledger.mark('expansion');
    await apply(synth(20));
    await reach('20Gi');
    const seconds = (Date.now() - began) / 1000;
    await waitForNoProblem(engine.cluster);
    const { service } = await ledger.gap();
    print(73, `expanded in ${seconds.toFixed(0)} s; writes ${gaps([service], NO_PAUSE)}`);

    const commands = documentedCommands('how-to/storage.md', 'Expand volumes').map((block) => block.replace(/orders/g, engine.cluster));
    expect(await runDocumented(commands)).toMatch(/-2 +20Gi +20Gi[^]*requested the expansion of data-\S+ from 10Gi to 20Gi/);
    expect(await uids()).toEqual(before);
    expect(service).toBeLessThanOrEqual(NO_PAUSE.budget);
  });

  scenario('are reported while their class can\'t expand them, and grow when it can, also after a restart of the controller', async () => {
    await allowExpansion(false);
    await apply(synth(30));
    print(73, await waitForProblem(engine.cluster, 'VolumeNotExpanded', /can't expand data-\S+, data-\S+, data-.*must support resize/));
    await kubectl(['delete', 'pods', '-l', 'app.kubernetes.io/component in (controller,expansion)']);
    await allowExpansion(true);
    await reach('30Gi');
    await waitForNoProblem(engine.cluster);
  });

  scenario('grow too when a member gets a new one', async () => {
    const { primary } = await settled();
    await deleteWithClaim([2, 1].map(memberName).find((name) => name !== primary.metadata.name)!);
    await reach('30Gi');
    await settled();
    const rows = await ledger.verify();
    print(73, rowSummary(rows));
    expectNoLoss(rows);
  });
});

describe('the volumes of a StatefulApp', () => {
  function synth(members: number, expansion?: VolumeExpansion): string {
    const app = newApp();
    new StatefulApp(new Chart(app, 'queue', { namespace: NAMESPACE }), 'queue', {
      image: LOAD_IMAGE,
      command: ['node', '-e', 'process.on("SIGTERM", process.exit); setInterval(() => {}, 1000)'],
      members,
      health: Health.none('it only holds its volume'),
      volumes: { '/data': Volume.perPod(GiB(1), { storageClass, expansion }) },
      resources: { cpu: '20m', memory: Size.mebibytes(64) },
    });
    return app.synthYaml();
  }

  beforeAll(resetNamespaces);

  scenario('grow by a plain apply, also that of a new member, and are reported while their class can\'t expand them', async () => {
    await apply(synth(1));
    await waitForCapacities('queue', '1Gi');
    await allowExpansion(false);
    await apply(synth(1, { size: GiB(2) }));
    await waitForProblem('queue', 'VolumeNotExpanded', /can't expand data-queue-0: .*must support resize/);
    await allowExpansion(true);
    await apply(synth(2, { size: GiB(2) }));
    await waitForCapacities('queue', '2Gi', '2Gi');
    await waitForNoProblem('queue');
  });

  // the volumes of the test cluster are folders on a disk of the node
  scenario('don\'t grow automatically if their file system is far larger than the claim', async () => {
    await apply(synth(2, { size: GiB(2), maxSize: GiB(9) }));
    await waitForProblem('queue', 'VolumeUsageUnknown', /data-queue-0, data-queue-1: the file system doesn't have the size of the claim/);
    await waitForCapacities('queue', '2Gi', '2Gi');
  });
});
