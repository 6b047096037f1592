// @engines main
// @needs(postgresql-18) readme postgresql-17
// @set-up real/set-up.ts
import { Size } from 'cdk8s';
import { StorageClass } from '../../../lib';
import { apply, resetNamespaces, waitFor } from '../helpers/cluster';
import { synthCluster } from '../helpers/cluster-under-test';
import { MEMBERS, engine, settled } from '../helpers/engine';
import { Ledger, expectNoLoss, rowSummary } from '../helpers/ledger';
import { print, scenariosWith } from '../helpers/scenario';
import { SMALL_CLASS, SmallDisks } from '../helpers/small-disks';
import { startManifests } from '../helpers/start-app';
import { NO_PAUSE, OUTAGE_BUDGET } from '../helpers/time-budgets';
import { waitForCapacities, waitForNoProblem, waitForProblem } from './claims';

const { smallDisk } = engine;
const scenario = scenariosWith(smallDisk, 'smallDisk');
/** How long the stand-in for the CSI driver takes, so that the servers fail meanwhile. */
const DRIVER_SECONDS = 20;
/** For the pause of writes, and from the moment at which all disks are full. */
const WRITABLE_SECONDS = Math.max(60, DRIVER_SECONDS + (smallDisk?.retrySeconds ?? 0));
const DETECTED_SECONDS = 60;

describe('volumes with a maximum size', () => {
  const initial = smallDisk?.claimMebibytes ?? smallDisk?.mebibytes ?? 0;
  /** The size after one automatic expansion: by half, to whole GiB. */
  const first = Math.ceil(initial * 1.5 / 1024) * 1024;
  /** Room for the data, with the ballast of both scenarios. */
  const second = Math.ceil(first * 1.5 / 1024) * 1024;
  const synth = (maximum: number, size?: number) => synthCluster({
    storage: {
      size: Size.mebibytes(initial),
      storageClass: StorageClass.existing(SMALL_CLASS),
      expansion: { maxSize: Size.mebibytes(maximum), size: size === undefined ? undefined : Size.mebibytes(size) },
    },
  });
  const reach = (mebibytes: number) => waitForCapacities(engine.cluster, ...Array(MEMBERS).fill(`${mebibytes / 1024}Gi`));
  let disks: SmallDisks;
  let ledger: Ledger;
  let stopDriver: (() => Promise<void>) | undefined;

  beforeAll(async () => {
    if (!smallDisk) return;
    await resetNamespaces();
    disks = await SmallDisks.make(initial, true);
    await startManifests(synth(first));
    ledger = await Ledger.open();
    stopDriver = disks.expandAfter(DRIVER_SECONDS);
  });

  afterAll(async () => {
    if (!smallDisk) return;
    await stopDriver?.();
    await ledger?.close();
    await resetNamespaces();
    await disks?.remove();
  });

  scenario('grow when all of them fill up under load, and writes continue without a manual step', async () => {
    const { primary } = await settled();
    await ledger.steady();
    await ledger.mark('all full');
    await Promise.all([...Array(MEMBERS).keys()].map((ordinal) => disks.fill(ordinal)));
    const began = Date.now();
    // the primary is expected to fail
    void smallDisk!.write?.(primary.metadata.name).catch(() => {});
    await waitFor('writes to stop', DRIVER_SECONDS, async () => (await ledger.gap()).service > NO_PAUSE.budget);
    await reach(first);
    await ledger.waitForWrites(OUTAGE_BUDGET);
    const [writable, { service }] = [(Date.now() - began) / 1000, await ledger.gap()];
    await settled();
    await waitForNoProblem(engine.cluster);
    const rows = await ledger.verify();
    print(74, `writable ${writable.toFixed(0)} s after all disks were full, with a driver that takes ${DRIVER_SECONDS} s; `
      + `no writes for ${service.toFixed(0)} s; ${rowSummary(rows)}`);
    expectNoLoss(rows);
    expect(Math.max(writable, service)).toBeLessThanOrEqual(WRITABLE_SECONDS);
  });

  scenario('are reported at the maximum, and grow by an apply while a member is down with a full disk', async () => {
    const { primary, members } = await settled();
    const victim = members.find((name) => name !== primary.metadata.name)!;
    await ledger.mark('a replica full');
    await disks.fill(Number(victim.split('-').at(-1)));
    await smallDisk!.write?.(primary.metadata.name);
    await waitFor(`${victim} to fail`, DETECTED_SECONDS, async () => !(await smallDisk!.follows(victim).catch(() => false)));
    print(74, await waitForProblem(engine.cluster, 'VolumeAtMaximum', new RegExp(`of data-${victim} is used, and expansion.maxSize is`)));

    await apply(synth(second, second));
    await reach(second);
    await settled();
    await waitForNoProblem(engine.cluster);
    const rows = await ledger.verify();
    print(74, `${victim} follows again; ${rowSummary(rows)}`);
    expectNoLoss(rows);
  });
});
