// @engines main
// @needs(postgresql-18) readme postgresql-17
import { NO_PAUSE } from '../helpers/time-budgets';
import { apply, get, kubectl, sleep } from '../helpers/cluster';
import { engine, memberName, memberPods, restore, rolled, switchOver } from '../helpers/engine';
import { cordon, deleteByForce, uncordon } from '../helpers/faults';
import { runOperation } from '../helpers/operation';
import { ENFORCED_SECONDS, admitPods, rejectPods } from '../helpers/policy';
import { onlyRegistered } from '../helpers/resize';
import { repeats, scenario } from '../helpers/scenario';
import { underLoad } from '../helpers/under-load';
import { deleteLeftClaims } from '../helpers/volumes';

/** Whether to test all combinations. */
const ALL_COMBINATIONS = repeats(1) > 1;
const MAX_MEMBERS = 5;
/** How long the removed primary is observed while no other member can replace it. */
const HELD_SECONDS = 25;

const HAS_PRIMARY = engine.component !== 'broker';

/** A change of the number of members, with the ordinal of the primary. */
interface Change {
  readonly from: number;
  readonly to: number;
  readonly primary: number;
}

const everyPrimary = (from: number, to: number): Change[] => [...Array(from).keys()].map((primary) => ({ from, to, primary }));
/** The second starts members on claims that hold old data. Those between 3 and 5 run with a cordoned node. */
const SHORT: Change[] = [{ from: 3, to: 1, primary: 2 }, { from: 1, to: 3, primary: 0 }];
const CHANGES = ALL_COMBINATIONS ? [[3, 1], [1, 3], [3, 5], [5, 3], [1, 5], [5, 1]].flatMap(([from, to]) => everyPrimary(from, to)) : SHORT;

const declare = (members: number): Promise<string> => apply(engine.synth({ members }));
const controllerLog = async (): Promise<string> => (await kubectl(['logs', `deployment/${engine.cluster}-controller`, '--tail=1'])).trim();

/** As documented for a member of a broker that was killed before it could leave: its volume can't join again. */
const deleteOutdatedClaim = async (member: string): Promise<unknown> => HAS_PRIMARY || deleteLeftClaims([member]);

/** The engine has forgotten the removed members, and their claims remain. */
async function expectScaled(from: number, to: number): Promise<void> {
  await onlyRegistered(to);
  for (let ordinal = 0; ordinal < Math.max(from, to); ordinal++) {
    expect((await get(`persistentvolumeclaim/data-${memberName(ordinal)}`)).status.phase).toBe('Bound');
  }
}

/** Runs `body` while a member is down and its pod can't be created. */
async function whileDown(member: string, body: () => Promise<void>): Promise<void> {
  await rejectPods(member);
  try {
    await sleep(ENFORCED_SECONDS);
    await deleteByForce(member);
    await body();
  } finally {
    await admitPods();
  }
}

describe('changes of the number of members under constant writes', () => {
  const ledger = underLoad({ members: MAX_MEMBERS, after: restore });

  /** Scales to a number of members, and makes this one the primary. */
  async function prepared(members: number, primary: number): Promise<void> {
    await declare(members);
    await rolled(members);
    await switchOver(memberName(primary), members);
  }

  /** Makes a change, and waits until it is complete. Writes may pause for a switchover if the primary is removed. */
  const change = (
    name: string, to: number, leaves: boolean, make: () => Promise<unknown>, pause = leaves ? engine.pauses.update : NO_PAUSE,
  ): Promise<void> =>
    runOperation(ledger(), name, pause, async () => {
      await make();
      const { primary } = await rolled(to);
      return `${leaves ? 'one switchover' : 'no switchover'}, primary afterwards ${primary.metadata.name}`;
    });

  for (const { from, to, primary } of CHANGES) {
    scenario(`${from} to ${to} with ${memberName(primary)} as the primary`, async () => {
      await prepared(from, primary);
      await change(`${from} to ${to}, primary ${primary}`, to, primary >= to, () => declare(to));
      await expectScaled(from, to);
    });
  }

  for (const [seconds, primary] of ALL_COMBINATIONS ? [[1, 2], [3, 0], [8, 1], [15, 2]] : [[3, 0]]) {
    scenario(`3 to 1 and back after ${seconds} s`, async () => {
      await prepared(3, primary);
      await change(`3 to 1 and back after ${seconds} s, primary ${primary}`, 3, primary >= 1, async () => {
        await declare(1);
        await sleep(seconds);
        await declare(3);
      });
    });
  }

  scenario('3 to 1 while the remaining member is down', async () => {
    await prepared(3, 2);
    await change('3 to 1, the remaining member down', 1, true, () => whileDown(memberName(0), async () => {
      await declare(1);
      await sleep(HELD_SECONDS);
      expect((await memberPods()).map((pod) => pod.metadata.name)).toContain(memberName(2));
      const reason = HAS_PRIMARY ? `${memberName(2)} is the primary and is being removed` : 'scaling down';
      expect(await controllerLog()).toContain(reason);
    }));
  });

  scenario('3 to 1 while a removed replica is down', async () => {
    await prepared(3, 0);
    await change('3 to 1, a removed member down', 1, false, () => whileDown(memberName(2), async () => {
      await declare(1);
      await rolled(1);
    }));
    await deleteOutdatedClaim(memberName(2));
  });

  for (const [from, to] of [[3, 5], [5, 3]]) {
    scenario(`${from} to ${to} while a node is cordoned`, async () => {
      await prepared(from, 0);
      if (to > from) await deleteLeftClaims([...Array(to - from).keys()].map((i) => memberName(from + i)));
      const { nodeName } = (await get(`pod/${memberName(2)}`)).spec;
      await cordon(nodeName);
      try {
        await change(`${from} to ${to}, a node cordoned`, to, false, () => declare(to));
        await expectScaled(from, to);
      } finally {
        await uncordon(nodeName);
      }
    });
  }

  scenario('3 to 1 while the removed primary is force-deleted', async () => {
    await prepared(3, 2);
    await change('3 to 1, the primary force-deleted', 1, true, async () => {
      await declare(1);
      await deleteByForce(memberName(2));
    }, engine.pauses.abandoned);
    await deleteOutdatedClaim(memberName(2));
  });
});
