// @engines rabbitmq-4.3
// @set-up real/set-up.ts
// @level round
import { RabbitmqRemoval } from '../../../lib';
import { apply, get, isReady, kubectl, resetNamespaces, sleep, waitFor } from '../helpers/cluster';
import { scenario } from '../helpers/scenario';
import { startManifests } from '../helpers/start-app';
import { SETTLED_SECONDS } from '../helpers/time-budgets';
import { deleteWithClaim } from '../helpers/volumes';
import { runNamedCommand, waitForNoReason, waitForReason } from '../helpers/wait-reason';
import { getApi, inMember, withChannel } from '../rabbitmq/members';
import { synthBroker } from '../rabbitmq/pipeline-under-test';
import { claimBesideFirstMember } from './claims';

/** Several loops of the controller and of the member. */
const OBSERVED_SECONDS = 10;

describe('a broker with one member', () => {
  beforeAll(async () => {
    await resetNamespaces();
    await startManifests(synthBroker({}, { members: 1 }), 1);
  });

  scenario('deletes a removed queue only when it is empty', async () => {
    await withChannel('channel.sendToQueue("ledger", Buffer.from("x")); await channel.waitForConfirms();');
    await apply(synthBroker({ removed: [RabbitmqRemoval.queue('/', 'ledger')] }, { members: 1 }));
    await waitForReason('ledger', 'is not deleted yet', 'message');

    expect(await withChannel('return (await channel.purgeQueue("ledger")).messageCount;')).toBe(1);
    await waitFor('its deletion', SETTLED_SECONDS, async () =>
      (await getApi('events-0', 'queues')).every(({ name }: { name: string }) => name !== 'ledger'));
  });

  scenario('starts no new cluster until the claim of a removed member is deleted', async () => {
    await claimBesideFirstMember(1);
    await deleteWithClaim('events-0');
    await waitForReason('claims of removed members', 'delete pvc data-events-1');
    await sleep(OBSERVED_SECONDS);
    expect(await inMember('events-0', 'ls', '/data')).not.toMatch(/seed|server/);
    expect(await kubectl(['logs', 'events-0'])).toContain('waiting for the controller');

    await runNamedCommand();
    await waitFor('the new cluster', SETTLED_SECONDS, async () => isReady(await get('pod/events-0')));
    await waitForNoReason();
  });
});
