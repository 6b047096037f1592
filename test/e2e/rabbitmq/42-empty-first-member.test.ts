// @engines rabbitmq-4.3
import { queueReplicas } from '../../../lib/cli/databases/rabbitmq-api';
import { find, get, isReady, kubectl, sleep, waitFor } from '../helpers/cluster';
import { memberName, replaced, settled } from '../helpers/engine';
import { cordon, deleteByForce, uncordon } from '../helpers/faults';
import { expectNoLoss, rowSummary } from '../helpers/ledger';
import { print, scenario } from '../helpers/scenario';
import { underLoad } from '../helpers/under-load';
import { spreadMembers, deleteWithClaim } from '../helpers/volumes';
import { nodes, withChannel } from './members';

/** Long enough for a wrong bootstrap. */
const OBSERVED_SECONDS = 45;
/** Each elects its own leader. They are idle afterwards, so no new entry makes a leader contact its followers. */
const QUEUES = Array.from({ length: 12 }, (_, index) => `two-copies-${index}`);
const MESSAGES = 5;

const forEachQueue = (expression: string) => withChannel(`
  const results = [];
  for (const queue of ${JSON.stringify(QUEUES)}) results.push(await (${expression}));
  await channel.waitForConfirms();
  return results;`);

async function replicasAgree(pod: string, queue: string): Promise<boolean> {
  const replicas = await queueReplicas(kubectl, pod, `%2F/${queue}`);
  return replicas.length === 3 && replicas.every(({ applied }) => applied > 0 && applied === replicas[0].applied);
}

describe('loss of the first member\'s volume while another member is down', () => {
  const ledger = underLoad({ before: spreadMembers });
  const [first, second, third] = [0, 1, 2].map(memberName);

  scenario('the first member doesn\'t bootstrap a new cluster, and joins when both others have all messages', async () => {
    await settled();
    const isReplaced = await get(`pod/${third}`);
    await forEachQueue('channel.assertQueue(queue, { arguments: { "x-queue-type": "quorum" } })');
    await ledger().steady();
    await ledger().mark('member 2 down, member 0 without its volume');
    await cordon(isReplaced.spec.nodeName);
    let [ready, known, log] = [true, [] as string[], ''];
    try {
      await deleteByForce(third);
      await replaced(isReplaced);
      await waitFor(`${third} has stopped`, 120, async () => (await nodes(second)).some(({ name, running }) => name === third && !running));
      await forEachQueue(`Array.from({ length: ${MESSAGES} }, () => channel.sendToQueue(queue, Buffer.from('x'), { persistent: true }))`);
      await deleteWithClaim(first);
      await sleep(OBSERVED_SECONDS);
      ready = isReady(await get(`pod/${first}`));
      log = await kubectl(['logs', first, '--container=rabbitmq', '--tail=5']);
      known = (await nodes(second)).map(({ name }) => name).sort();
      expect((await find(`pod/${third}`))?.status.phase).toBe('Pending');
    } finally {
      await uncordon(isReplaced.spec.nodeName);
    }
    const began = Date.now();
    await settled();
    const healed = (Date.now() - began) / 1000;
    await ledger().waitForWrites();
    const rows = await ledger().verify();
    print(42, `an empty first member and one of two others: ${ready ? 'ready' : 'not ready'} for ${OBSERVED_SECONDS} s, `
      + `members of the cluster meanwhile: ${known.join(', ')}; recovered ${healed.toFixed(0)} s after the other member could be scheduled; ${rowSummary(rows)}`);
    expectNoLoss(rows);
    expect(await forEachQueue('channel.checkQueue(queue).then(({ messageCount }) => messageCount)')).toEqual(QUEUES.map(() => MESSAGES));
    for (const queue of QUEUES) await waitFor(`the replicas of ${queue} agree`, 60, () => replicasAgree(second, queue));
    await forEachQueue('channel.deleteQueue(queue)');
    expect(known).toEqual([first, second, third]);
    expect(log).toMatch(/waiting for the other replicas \("queue .* touch \/run\/rabbitmq\/force-join/);
    expect(ready).toBe(false);
  });
});
