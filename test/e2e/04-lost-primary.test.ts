// @engines all
// @level smoke
import type { TimeBudget } from './helpers/time-budgets';
import { KubeObject, get, sleep, waitFor } from './helpers/cluster';
import { engine, replaced, settled } from './helpers/engine';
import { deleteByForce } from './helpers/faults';
import { Gap, rowSummary } from './helpers/ledger';
import { expectNoElection, expectShortPause, expectWithin, losePrimary, retirePrimary } from './helpers/lost-primary';
import { PatientClients } from './helpers/patient-clients';
import { resetBackOff } from './helpers/restart-back-off';
import { REPEATS, gaps, print, scenario } from './helpers/scenario';
import { underLoad } from './helpers/under-load';

/** A dead server is detected within one reconcile loop. If the primary is the same after this time, there was no failover. */
const DETECTED_SECONDS = 15;
/** The API server caches a pod's token for this long. Repetitions at a fixed pace could all meet its expiry, or none. */
const TOKEN_CACHE_SECONDS = 10;
/** The manual publishes their pauses for the built-in engines. CI has no time for them. */
const HAS_PATIENT_CLIENTS = process.env.E2E !== 'smoke' && engine.clients.driver !== 'jetstream';

async function restarts(pod: KubeObject): Promise<number> {
  return (await get(`pod/${pod.metadata.name}`)).status.containerStatuses[0].restartCount;
}

async function forceDeletion(primary: KubeObject): Promise<void> {
  await deleteByForce(primary.metadata.name);
  await replaced(primary);
}

async function crash(primary: KubeObject): Promise<void> {
  const before = await restarts(primary);
  await engine.killServer(primary);
  await moved(primary).catch(() => {}); // a restart of the server without a failover is fine as well
  await settled();
  if (engine.restartsServer) expect(await restarts(primary)).toBe(before);
}

const moved = (primary: KubeObject): Promise<unknown> =>
  waitFor('another primary', DETECTED_SECONDS, async () => (await settled()).primary.metadata.uid !== primary.metadata.uid);

describe('failover when the primary fails under constant writes', () => {
  const ledger = underLoad();
  const { forced, graceful, crash: killed } = engine.pauses;
  let patient: PatientClients | undefined;

  beforeAll(async () => {
    if (HAS_PATIENT_CLIENTS) patient = await PatientClients.open();
  });

  afterAll(() => patient?.close());

  async function survive(name: string, pause: TimeBudget, fault: (primary: KubeObject) => Promise<void>): Promise<void> {
    const [found, ofPatient] = [[] as Gap[], new Map<string, number[]>()];
    for (let i = 0; i < REPEATS; i++) {
      if (!engine.restartsServer) await resetBackOff();
      if (fault === forceDeletion) await sleep(TOKEN_CACHE_SECONDS * i / REPEATS);
      const lose = async () => found.push(await losePrimary(ledger(), `${name} ${i}`, fault));
      if (patient === undefined) await lose();
      (await patient?.pausesDuring(name, lose))
        ?.forEach((seconds, place) => ofPatient.set(place, [...ofPatient.get(place) ?? [], seconds]));
    }
    const rows = await ledger().verify();
    print(4, `${name} of the primary: ${gaps(found.map((gap) => gap.service), pause)}, ${rowSummary(rows)}; `
      + `by member names ${gaps(found.map((gap) => gap.members), pause)}`);
    ofPatient.forEach((seconds, place) => print(4, `${name}, with default timeouts ${place}: ${gaps(seconds, pause)}`));
    expectShortPause(rows, found, pause);
    ofPatient.forEach((seconds) => expectWithin(seconds, pause));
  }

  scenario('no acknowledged row is lost when the pod of the primary is force-deleted', () =>
    survive('forced deletion', forced, forceDeletion));

  scenario('no acknowledged row is lost when the pod of the primary is deleted gracefully', () =>
    survive('graceful deletion', graceful, async (primary) => expectNoElection([await retirePrimary(primary)])));

  scenario('no acknowledged row is lost when the server process gets SIGKILL', () =>
    survive('kill -9', killed, crash));
});
