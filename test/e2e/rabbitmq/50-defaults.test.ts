// @engines rabbitmq-4.3
import { memberName, settled } from '../helpers/engine';
import { expectNoLoss, rowSummary } from '../helpers/ledger';
import { print, scenario } from '../helpers/scenario';
import { underLoad } from '../helpers/under-load';
import { getApi, inMember, memberPods, withChannel } from './members';

/** The CLI waits this long for a member that can't reach it. */
const CLI_TIMEOUT_SECONDS = 60;
const restarts = async () => (await memberPods()).map(({ metadata, status }) => [metadata.uid, status.containerStatuses[0].restartCount]);

describe('a broker with the default settings', () => {
  const ledger = underLoad();

  scenario('rabbitmqctl lists the queues of all members', async () => {
    const { primary, members } = await settled();
    const follower = members.find((name) => name !== primary.metadata.name)!;
    const started = Date.now();
    const listed = JSON.parse(await inMember(follower, 'rabbitmqctl', 'list_queues', 'name', 'messages', '--formatter=json'));
    const seconds = (Date.now() - started) / 1000;
    print(50, `list_queues: ${listed.length} queues in ${seconds.toFixed(1)} s`);
    expect(listed).toHaveLength((await getApi(follower, 'queues/%2F?columns=name')).length);
    expect(seconds).toBeLessThan(CLI_TIMEOUT_SECONDS);
  });

  scenario('the write-ahead log of quorum queues is limited to an eighth of the memory', async () => {
    const bytes = await inMember(memberName(0), 'rabbitmqctl', 'eval', 'maps:get(wal_max_size_bytes, ra_system:fetch(quorum_queues)).');
    expect(Number(bytes)).toBe(80 * 2 ** 20);
  });

  scenario('a message above max_message_size is rejected, and no member restarts', async () => {
    const before = await restarts();
    await ledger().steady();
    await ledger().mark('large message');
    const error = await withChannel(`channel.publish('', 'ledger', Buffer.alloc(100 * 2 ** 20));
      return new Promise((resolve) => [channel, channel.connection].forEach((source) => source.on('error', ({ message }) => resolve(message))));`);
    await ledger().waitForWrites();
    const [gap, rows] = [await ledger().gap(), await ledger().verify()];
    print(50, `100 MiB: ${error}; other publishers paused ${gap.service.toFixed(1)} s; ${rowSummary(rows)}`);
    expect(error).toMatch(/message size \d+ is larger than/);
    expect(await restarts()).toEqual(before);
    expectNoLoss(rows);
  });

  for (const [kind, reason] of [['message', /message size \d+ is larger than/], ['transaction', /transaction is larger than/]] as const) {
    scenario(`a ${kind} above the memory watermark is rejected, and publishers continue`, async () => {
      const before = await restarts();
      await ledger().steady();
      await ledger().mark(`oversized ${kind}`);
      const error = await withChannel(`return require('/load/rabbitmq-oversized').${kind}(channel.connection);`);
      await ledger().waitForWrites();
      const [gap, rows] = [await ledger().gap(), await ledger().verify()];
      print(50, `${kind} of 500 MiB: ${error}; other publishers paused ${gap.service.toFixed(1)} s; ${rowSummary(rows)}`);
      expect(error).toMatch(reason);
      expect(await restarts()).toEqual(before);
      expectNoLoss(rows);
    });
  }
});
