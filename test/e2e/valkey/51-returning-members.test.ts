// @engines valkey-9.1
import { KubeObject, exec, sleep } from '../helpers/cluster';
import { engine, memberPods, settled } from '../helpers/engine';
import { expectNoLoss, rowSummary } from '../helpers/ledger';
import { PodSignaller } from '../helpers/pod-signaller';
import { resetBackOff } from '../helpers/restart-back-off';
import { gaps, print, scenario } from '../helpers/scenario';
import { underLoad } from '../helpers/under-load';

/** Longer than the loss that the fault may cause, so that a return to the copy is detected. */
const STALE_SECONDS = 8;
const COPY = 'rm -rf /data/.copy; mkdir /data/.copy; cp -R /data/valkey /data/member.json /data/.copy';
const EMPTY = 'rm -rf /data/valkey /data/member.json';
const ROLL_BACK = `${EMPTY}; mv /data/.copy/* /data; rmdir /data/.copy`;

const run = (pod: KubeObject, script: string): Promise<string> =>
  exec(pod.metadata.name, ['sh', '-ec', script], { container: 'valkey' });

describe('a primary that returns at once, with less data than its replicas', () => {
  const ledger = underLoad();

  /** Kills the primary, or all members. The restarted primary finds the files that `script` leaves. */
  async function survive(name: string, script: string, killsAll = false): Promise<void> {
    const { primary } = await settled();
    const victims = killsAll ? await memberPods() : [primary];
    const signaller = await PodSignaller.prepare(victims);
    if (script === ROLL_BACK) {
      await run(primary, COPY);
      await sleep(STALE_SECONDS);
    }
    await ledger().mark(`killed, ${name}`);
    // the server continues with its open files, and the agent would write its record again
    await signaller.send([primary], { signal: 'SIGSTOP', word: 'agent.py' });
    await run(primary, script);
    await signaller.send(victims);
    await signaller.remove();
    await ledger().waitForWrites();
    const after = await settled();
    const [gap, rows] = [await ledger().gap(), await ledger().verify()];
    print(51, `${name}: primary ${primary.metadata.name}, then ${after.primary.metadata.name}, `
      + `${gaps([gap.service], engine.pauses.killed)}, ${rowSummary(rows)}`);
    expectNoLoss(rows);
    expect(after.primary.metadata.name).not.toBe(primary.metadata.name);
    await resetBackOff();
    await ledger().steady();
  }

  scenario('wipes no replica when it is empty', () => survive('an empty volume', EMPTY));

  scenario('wipes no replica when it has an earlier state', () => survive('a stale volume', ROLL_BACK));

  scenario('follows the member with the newest data after all members have stopped', () =>
    survive('all members, and a stale volume', ROLL_BACK, true));
});
