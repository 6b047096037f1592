// @engines valkey-9.1
import { OWNER_SECRET, SYSTEM_SECRET, entries } from '../helpers/accounts';
import { apply, exec, kubectl, waitFor } from '../helpers/cluster';
import { SELECTOR, engine, noPods, settled } from '../helpers/engine';
import { CLIENT } from '../helpers/load';
import { serviceIp } from '../helpers/reachability';
import { print, scenario } from '../helpers/scenario';
import { discardApp } from '../helpers/shared-app';
import { SETTLED_SECONDS } from '../helpers/time-budgets';
import { command } from './members';

const KEY = 'reinstalled';

const remove = (...objects: string[]): Promise<string> => kubectl(['delete', ...objects, '--ignore-not-found']);

/** Deletes all objects of the manifests and more, and applies them again. Returns whether the data is kept. */
async function keepsData(name: string, deleteMore: () => Promise<unknown>): Promise<boolean> {
  const value = String(Date.now());
  await command((await settled()).primary.metadata.name, 'SET', KEY, value);
  await kubectl(['delete', '-f', '-', '--ignore-not-found'], { input: engine.synth({}) });
  await noPods();
  await deleteMore();
  const began = Date.now();
  await apply(engine.synth({}));
  const { members } = await settled();
  print(54, `${name}: all members are healthy ${((Date.now() - began) / 1000).toFixed(0)} s after the apply`);
  const found = await Promise.all(members.map((member) => command(member, 'GET', KEY)));
  expect(new Set(found).size).toBe(1);
  return found[0] === value;
}

describe('deletion and second apply of a store', () => {
  // the client's Secret is replaced
  afterAll(discardApp);

  scenario('keeps the data with its claims, although the Services of the members get other addresses', async () => {
    const addresses = async () => Promise.all((await settled()).members.map((member) => serviceIp(member)));
    const before = await addresses();
    expect(await keepsData('claims kept', async () => {})).toBe(true);
    expect(await addresses()).not.toEqual(before);
  });

  scenario('keeps the data with new passwords if the Secrets are deleted', async () => {
    const before = await entries(OWNER_SECRET);
    expect(await keepsData('Secrets deleted', () => remove(SYSTEM_SECRET, OWNER_SECRET))).toBe(true);
    const { password, uri } = await entries(OWNER_SECRET);
    expect(password).not.toBe(before.password);
    await waitFor('a login with the new password', SETTLED_SECONDS, () => exec(CLIENT, ['node', '-e',
      `new (require('ioredis').Redis)(atob('${uri}')).get('${KEY}').then((value) => {
        console.log(value);
        process.exit();
      })`]));
  });

  scenario('starts empty without its claims', async () => {
    expect(await keepsData('claims deleted', () => remove('persistentvolumeclaims', '-l', SELECTOR))).toBe(false);
  });
});
