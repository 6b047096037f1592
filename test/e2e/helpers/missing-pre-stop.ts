import { apply } from './cluster';
import { expectPasses, expectDetected } from './mutation';
import { engine, restore, rolled } from './engine';
import { Gap, Ledger } from './ledger';
import { Promotion, RESULTS_FOR_MEDIAN, expectNoElection, expectShortPause, losePrimary, retirePrimary } from './lost-primary';
import { gaps, print, repeats, scenario } from './scenario';

/** Also in a run with each fault once: unless the engine reports it, the missing switchover shows only in the median. */
const TIMES = Math.max(RESULTS_FOR_MEDIAN, repeats(5));

const withoutPreStop = (object: any): void => {
  if (object.kind === 'StatefulSet') for (const container of object.spec.template.spec.containers) delete container.lifecycle;
};

/** Deletes the primary gracefully several times; returns the checks of scenario 4. */
async function deletions(name: string): Promise<() => void> {
  const { graceful } = engine.pauses;
  const ledger = await Ledger.open();
  try {
    const found: Gap[] = [];
    const promotions: Promotion[] = [];
    for (let i = 0; i < TIMES; i++) {
      found.push(await losePrimary(ledger, `${name} ${i}`, async (primary) => promotions.push(await retirePrimary(primary))));
    }
    const rows = await ledger.verify();
    print('mutation', `${name}: ${gaps(found.map(({ service }) => service), graceful)}, by member names ${gaps(found.map(({ members }) => members), graceful)}`);
    return () => {
      expectNoElection(promotions);
      expectShortPause(rows, found, graceful);
    };
  } finally {
    await ledger.close();
  }
}

/** Mutation test for each engine that switches over in its `preStop` hook. */
export function testMissingPreStop(): void {
  describe('mutation of scenario 4: graceful deletion of the primary', () => {
    afterAll(restore);

    scenario('detects a primary without a switchover in preStop', async () => {
      await expectPasses('switchover in preStop', await deletions('with preStop'));
      await apply(engine.synth({ change: withoutPreStop }));
      await rolled();
      await expectDetected('preStop removed', await deletions('without preStop'));
    });
  });
}
