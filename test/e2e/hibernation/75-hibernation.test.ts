// @engines main
// @needs(postgresql-18) s3 readme postgresql-17
// @needs(mysql-9.7) s3
// @set-up real/set-up.ts
import { Size } from 'cdk8s';
import { ClaimRetention } from '../../../lib';
import { apply, kubectl, list, resetNamespaces, sleep, waitFor } from '../helpers/cluster';
import { synthCluster } from '../helpers/cluster-under-test';
import { documentedCommands, runDocumented } from '../helpers/documented-commands';
import { SELECTOR, engine, settled } from '../helpers/engine';
import { Ledger, expectNoLoss, rowSummary } from '../helpers/ledger';
import { HAS_STORE, backupStore, deleteObjects, installStoreSecret, newPrefix, runBackupJob } from '../helpers/object-store';
import { print, repeats, scenario } from '../helpers/scenario';
import { startManifests } from '../helpers/start-app';
import { OUTAGE_BUDGET, SETTLED_SECONDS } from '../helpers/time-budgets';
import { waitForNoReason } from '../helpers/wait-reason';

const hasBackup = HAS_STORE && engine.component === 'database';
const prefix = newPrefix();
/** Long enough for the garbage collector, if the claims had an owner. */
const ASLEEP_SECONDS = 10;

const synth = (hibernate: boolean): string => synthCluster({
  hibernate,
  storage: { size: Size.gibibytes(10), whenScaled: ClaimRetention.DELETE },
  backup: hasBackup ? { store: backupStore(prefix) } : undefined,
});
const claims = async (): Promise<string[]> => (await list('persistentvolumeclaims', SELECTOR)).map(({ metadata }) => metadata.uid);
const runningPods = async (): Promise<string[]> => (await list('pods', `app.kubernetes.io/instance=${engine.cluster}`))
  .filter(({ status }) => !['Succeeded', 'Failed'].includes(status.phase)).map(({ metadata }) => metadata.name);

describe('a cluster that hibernates under load', () => {
  let ledger: Ledger;

  beforeAll(async () => {
    await resetNamespaces();
    if (hasBackup) await installStoreSecret();
    await startManifests(synth(false));
    ledger = await Ledger.open();
  });

  afterAll(async () => {
    await ledger?.close();
    await resetNamespaces();
    if (hasBackup) await deleteObjects(prefix);
  });

  scenario('stops all its pods, keeps its claims, and wakes with every row', async () => {
    const before = await claims();
    if (hasBackup) {
      await waitFor('the first backup', SETTLED_SECONDS, async () =>
        (await kubectl(['events', '--for', `statefulset/${engine.cluster}`])).includes('BackupSucceeded'));
    }
    for (let i = 0; i < repeats(3); i++) {
      await ledger.steady();
      await ledger.mark(`hibernation ${i}`);
      let began = Date.now();
      await apply(synth(true));
      await runDocumented(documentedCommands('how-to/operations.md', 'Hibernation').map((block) => block.replace(/stock/g, engine.cluster)));
      await waitFor('all pods to be gone', SETTLED_SECONDS, async () => (await runningPods()).length === 0);
      const stopped = (Date.now() - began) / 1000;
      await sleep(ASLEEP_SECONDS);
      expect([await runningPods(), await claims()]).toEqual([[], before]);
      const schedules = await list('cronjobs');
      expect(schedules.length > 0).toBe(hasBackup);
      expect(schedules.filter(({ spec }) => !spec.suspend)).toEqual([]);

      began = Date.now();
      await apply(synth(false));
      await ledger.waitForWrites(OUTAGE_BUDGET);
      const writable = (Date.now() - began) / 1000;
      await settled();
      await waitForNoReason();
      const rows = await ledger.verify();
      print(75, `stopped in ${stopped.toFixed(0)} s, writable ${writable.toFixed(0)} s after the apply that wakes it; ${rowSummary(rows)}`);
      expectNoLoss(rows);
      expect(await claims()).toEqual(before);
      expect((await list('cronjobs')).filter(({ spec }) => spec.suspend)).toEqual([]);
    }
    if (hasBackup) expect(await runBackupJob(75, 'drill')).toContain('drill succeeded');
  });
});
