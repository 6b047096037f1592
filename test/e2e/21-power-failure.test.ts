// @engines main
// @needs power
// @level round
import { POWER_FAILURE } from './helpers/time-budgets';
import { restartApp } from './helpers/start-app';
import { MEMBERS, memberPods, settled } from './helpers/engine';
import { Settled } from './helpers/engine-under-test';
import { Ledger, rowSummary } from './helpers/ledger';
import { PowerFailure, NO_POWER_FAILURE, POWER_CLASS, canFailPower, failPowerUnderLoad, expectSurvival } from './helpers/power-failure';
import { resetBackOff } from './helpers/restart-back-off';
import { print, repeats, scenarioIf, withinBudget } from './helpers/scenario';
import { withOwnApp } from './helpers/shared-app';
import { spreadMembers } from './helpers/volumes';

const TIMES = repeats(10);
const PER_SECOND = 500;

/** Chooses the nodes that lose power. */
type Choice = (before: Settled) => Promise<string[] | 'all'>;

const primarysNode: Choice = async ({ primary }) => [primary.spec.nodeName];

const majority: Choice = async ({ primary }) => {
  const nodes = (await memberPods()).map((pod) => pod.spec.nodeName as string);
  return [primary.spec.nodeName, ...nodes.filter((node) => node !== primary.spec.nodeName).slice(0, Math.floor(MEMBERS / 2))];
};

const all: Choice = async () => 'all';

withOwnApp();

describe('power failure of nodes, with the loss of all unsynced writes', () => {
  let ledger: Ledger;

  beforeAll(async () => {
    if (!canFailPower()) return;
    await restartApp({ storageClass: POWER_CLASS });
    await spreadMembers();
    ledger = await Ledger.open({ perSecond: PER_SECOND, outside: true, patient: true });
  });

  afterAll(() => ledger?.close());

  async function survive(name: string, choice: Choice): Promise<void> {
    const failures: PowerFailure[] = [];
    for (let i = 0; i < TIMES; i++) {
      await resetBackOff();
      failures.push(await failPowerUnderLoad(ledger, `${name} ${i}`, await choice(await settled()), MEMBERS));
    }
    const rows = await ledger.verify();
    print(21, `power failure of ${name}: writable ${withinBudget(failures.map((c) => c.writable), POWER_FAILURE)}; all members streamed after another `
      + `${failures.map((c) => c.streaming.toFixed(0)).join(' ')} s; ${failures.reduce((sum, c) => sum + c.unsynced, 0)} unsynced bytes lost; ${rowSummary(rows)}`);
    expectSurvival(rows, failures);
  }

  scenarioIf(canFailPower(), NO_POWER_FAILURE, 'no acknowledged row is lost when the primary\'s node fails', () => survive("the primary's node", primarysNode));

  scenarioIf(canFailPower(), NO_POWER_FAILURE, 'no acknowledged row is lost when a majority of the nodes fails', () => survive('a majority of the nodes', majority));

  scenarioIf(canFailPower(), NO_POWER_FAILURE, 'no acknowledged row is lost when all nodes fail', () => survive('all nodes', all));
});
