// @engines main
// @level round
import { drain } from './helpers/drain';
import { engine, memberPods, rollout, settled } from './helpers/engine';
import { uncordon } from './helpers/faults';
import { expectNoLoss, rowSummary } from './helpers/ledger';
import { gaps, print, scenario } from './helpers/scenario';
import { countSwitchovers, switchoverCount } from './helpers/switchovers';
import { underLoad } from './helpers/under-load';
import { spreadMembers } from './helpers/volumes';

const { update: pause } = engine.pauses;

describe('drains of two nodes in a row', () => {
  const ledger = underLoad({ before: spreadMembers });

  // the second drain starts as soon as the first node is uncordoned: the PodDisruptionBudget has to wait for the first member
  scenario('respect the PodDisruptionBudget, and a database switches over once', async () => {
    const before = await settled();
    const pods = await memberPods();
    const primaryNode = before.primary.spec.nodeName;
    const replicaNode = pods.find((pod) => pod.spec.nodeName !== primaryNode)!.spec.nodeName;
    await ledger().steady();
    await ledger().mark('two drains');
    const began = Date.now();
    const rejected: number[] = [];
    let drained = 0;
    const switchovers = await countSwitchovers(before, async () => {
      for (const node of [replicaNode, primaryNode]) {
        rejected.push(await drain(node).finally(() => uncordon(node)));
      }
      drained = (Date.now() - began) / 1000;
      return settled();
    });
    for (const name of engine.deployments) await rollout(name);
    const seconds = (Date.now() - began) / 1000;
    await ledger().waitForWrites();
    const gap = await ledger().gap();
    const rows = await ledger().verify();
    const replaced = (await memberPods()).filter((pod) => !pods.some((old) => old.metadata.uid === pod.metadata.uid)).length;
    print(17, `a replica's node and the primary's drained in ${drained.toFixed(0)} s, all members stream after ${seconds.toFixed(0)} s: `
      + `through the Service ${gaps([gap.service], pause)}, by member names ${gaps([gap.members], pause)}, switchovers ${switchoverCount(switchovers)}, `
      + `${replaced} members replaced, evictions rejected by the budgets: ${rejected.join(' and ')}, ${rowSummary(rows)}`);
    expectNoLoss(rows);
    expect(replaced).toBe(2);
    if (engine.component !== 'broker') expect(switchovers).toBe(1);
    expect(Math.max(gap.service, gap.members)).toBeLessThanOrEqual(pause.budget);
  });
});
