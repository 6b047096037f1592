// @engines rabbitmq-4.3
// @set-up real/set-up.ts
import { OWNER_SECRET, SYSTEM_SECRET, entries } from '../helpers/accounts';
import { kubectl } from '../helpers/cluster';
import { SELECTOR, noPods } from '../helpers/engine';
import { CLIENT, stopPod } from '../helpers/load';
import { print, scenario } from '../helpers/scenario';
import { startManifests } from '../helpers/start-app';
import { withChannel } from './members';
import { synthBroker } from './pipeline-under-test';

/** Deletes all objects of the manifests and these, and applies them again. Returns whether a message is kept. */
async function keepsMessage(name: string, ...objects: string[]): Promise<boolean> {
  await withChannel(`channel.sendToQueue('ledger', Buffer.from('${name}')); await channel.waitForConfirms();`);
  await stopPod(CLIENT);
  await kubectl(['delete', '-f', '-', '--ignore-not-found'], { input: synthBroker({}) });
  await noPods();
  if (objects.length) await kubectl(['delete', ...objects]);
  const seconds = await startManifests(synthBroker({}));
  print(54, `${name}: all members are ready ${seconds.toFixed(0)} s after the apply`);
  return await withChannel('return (await channel.get("ledger", { noAck: true })).content?.toString();') === name;
}

describe('deletion and second apply of a broker', () => {
  beforeAll(() => startManifests(synthBroker({})));

  scenario('keeps the messages with its claims', async () => {
    expect(await keepsMessage('claims kept')).toBe(true);
  });

  scenario('keeps the messages with new passwords if the Secrets are deleted', async () => {
    const before = await entries(OWNER_SECRET);
    expect(await keepsMessage('Secrets deleted', SYSTEM_SECRET, OWNER_SECRET)).toBe(true);
    expect((await entries(OWNER_SECRET)).password).not.toBe(before.password);
  });

  scenario('starts empty without its claims', async () => {
    expect(await keepsMessage('claims deleted', 'persistentvolumeclaims', '-l', SELECTOR)).toBe(false);
  });
});
