// @engines rabbitmq-4.3
// @set-up real/set-up.ts
// @level round
import { apply, get, kubectl, resetNamespaces, waitFor } from '../helpers/cluster';
import { settled } from '../helpers/engine';
import { scenario } from '../helpers/scenario';
import { startManifests } from '../helpers/start-app';
import { SETTLED_SECONDS } from '../helpers/time-budgets';
import { withChannel } from '../rabbitmq/members';
import { synthBroker } from '../rabbitmq/pipeline-under-test';
import { claimUid, controllerLog } from './claims';

const POD = 'pod/events-2';

const synth = (members: number): string => synthBroker({}, { members });
const setFinalizers = (finalizers: string[]): Promise<string> =>
  kubectl(['patch', POD, '--type=merge', '-p', JSON.stringify({ metadata: { finalizers } })]);

describe('a member that was down during its removal', () => {
  beforeAll(resetNamespaces);

  scenario('is forgotten, and gets a new claim when it is added again', async () => {
    await startManifests(synth(3));
    await withChannel('channel.sendToQueue("ledger", Buffer.from("x")); await channel.waitForConfirms();');
    const [first, outdated] = [await claimUid(0), await claimUid(2)];
    // the finalizer keeps the pod from being replaced
    await setFinalizers(['example.com/held']);
    try {
      await kubectl(['delete', POD, '--wait=false', '--grace-period=1']);
      await waitFor('the member to stop', SETTLED_SECONDS, async () => (await get(POD)).status.phase !== 'Running');
      await apply(synth(1));
    } finally {
      await setFinalizers([]);
    }
    await settled(1);

    await apply(synth(3));
    await settled(3, 2 * SETTLED_SECONDS);

    expect(await controllerLog()).toContain(`replace_volume {"member": "events-2", "claim": "${outdated}"`);
    expect(await claimUid(0)).toBe(first);
    expect(await withChannel('return (await channel.checkQueue("ledger")).messageCount;')).toBe(1);
  });
});
