// @engines main
// @needs(postgresql-18) readme postgresql-17
import { apply, isReady, sleep } from '../helpers/cluster';
import { MEMBERS, engine, memberPods, restore, rolled, settled } from '../helpers/engine';
import type { AppOptions } from '../helpers/engine-under-test';
import { Ledger, expectNoLoss, rowSummary } from '../helpers/ledger';
import { print, repeats, scenario } from '../helpers/scenario';

const TIMES = repeats(5);
/** Seconds between a change and its revert: before the first pod is replaced, while it starts, and after it has failed. */
const REVERT_DELAYS = [25, 40, 15, 32, 5];

const ofMembers = (change: (pod: any) => void) => (object: any): void => {
  if (object.kind === 'StatefulSet') change(object.spec.template.spec);
};

const CHANGES: { [name: string]: AppOptions } = {
  'an image that doesn\'t exist': { change: ofMembers((pod) => { pod.containers[0].image += '-nowhere'; }) },
  'another user id': {
    change: ofMembers((pod) => {
      Object.assign(pod.securityContext, { runAsUser: 4321, runAsGroup: 4321, fsGroup: 4321 });
    }),
  },
  ...engine.invalidOptions && { 'a parameter that the server rejects': engine.invalidOptions },
  'too little memory': {
    change: ofMembers((pod) => {
      for (const part of ['requests', 'limits']) pod.containers[0].resources[part].memory = '24Mi';
    }),
  },
};

describe('a broken change that is reverted by applying the previous manifests', () => {
  let ledger: Ledger;

  beforeAll(async () => {
    await settled();
    ledger = await Ledger.open();
  });

  afterAll(async () => {
    await ledger?.close();
    await restore();
  });

  async function applyAndRevert(name: string, options: AppOptions, seconds: number): Promise<{ back: number; gap: number }> {
    await ledger.waitForWrites();
    await ledger.mark(name);
    await apply(engine.synth(options));
    await sleep(seconds);
    // at most one replica is affected: the primary is updated last
    expect((await memberPods()).filter(isReady).length).toBeGreaterThanOrEqual(MEMBERS - 1);
    const began = Date.now();
    await apply(engine.synth({}));
    await rolled();
    const back = (Date.now() - began) / 1000;
    const { service, members } = await ledger.gap();
    await ledger.steady();
    return { back, gap: Math.max(service, members) };
  }

  for (const [name, options] of Object.entries(CHANGES)) {
    scenario(name, async () => {
      const found = [];
      for (let i = 0; i < TIMES; i++) found.push(await applyAndRevert(`${name} ${i}`, options, REVERT_DELAYS[i % REVERT_DELAYS.length]));
      const rows = await ledger.verify();
      print('operations', `${name}, reverted ${TIMES} times: healthy after ${found.map(({ back }) => back.toFixed(0)).join(' ')} s, writes paused for `
        + `${found.map(({ gap }) => gap.toFixed(1)).join(' ')} s; ${rowSummary(rows)}`);
      expectNoLoss(rows);
      for (const { gap } of found) expect(gap).toBeLessThanOrEqual(engine.pauses.update.budget);
    });
  }
});
