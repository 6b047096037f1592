// @engines postgresql-18
// @needs readme postgresql-17
import { Durability } from '../../../../lib';
import { NO_PAUSE } from '../../helpers/time-budgets';
import { list, waitFor } from '../../helpers/cluster';
import { restore } from '../../helpers/engine';
import { scenario } from '../../helpers/scenario';
import { DATABASE, applyShop, databasePods } from '../../helpers/shop';
import { underLoad } from '../../helpers/under-load';
import { runOperation } from '../../helpers/operation';
import { patroni } from '../patroni';
import { valueOf } from '../superuser';
import { waitForNoReason } from '../../helpers/wait-reason';

/** Time for the start of the new controller and a few reconcile loops. */
const COUNTS_SECONDS = 120;

const uids = async (): Promise<string[]> => (await databasePods()).map((pod) => pod.metadata.uid);

describe('change of durability under constant writes: no pause and no restart', () => {
  const ledger = underLoad({ after: restore });

  /** Applies a durability, and waits until it is in effect. Writes must not pause, and no pod is replaced. */
  async function change(name: string, durability: Durability, counts: (config: any, confirmedBy: string) => boolean): Promise<void> {
    // from its label, because `settled` waits for synchronous standbys
    const primary = (await list('pods', `${DATABASE},role=primary`))[0].metadata.name;
    const before = await uids();
    await runOperation(ledger(), name, NO_PAUSE, async () => {
      const began = Date.now();
      await applyShop({ durability });
      await waitFor(`${name} to be in effect`, COUNTS_SECONDS, async () =>
        counts(await patroni(primary, 'GET', '/config'), await valueOf(primary, 'show synchronous_standby_names')));
      const seconds = (Date.now() - began) / 1000;
      await waitForNoReason();
      expect(await uids()).toEqual(before);
      return `in effect after ${seconds.toFixed(0)} s`;
    });
  }

  const isStrict = (strict: boolean) => (config: any, names: string): boolean =>
    config.synchronous_mode === 'quorum' && Boolean(config.synchronous_mode_strict) === strict && names.startsWith('ANY 1');

  scenario('ZERO_LOSS to AVAILABLE', () => change('ZERO_LOSS to AVAILABLE', Durability.AVAILABLE, isStrict(false)));

  scenario('AVAILABLE to ZERO_LOSS', () => change('AVAILABLE to ZERO_LOSS', Durability.ZERO_LOSS, isStrict(true)));

  scenario('ZERO_LOSS to BEST_EFFORT', () => change('ZERO_LOSS to BEST_EFFORT', Durability.BEST_EFFORT, (config, names) =>
    config.synchronous_mode === 'off' && names === ''));

  scenario('BEST_EFFORT to ZERO_LOSS', () => change('BEST_EFFORT to ZERO_LOSS', Durability.ZERO_LOSS, isStrict(true)));
});
