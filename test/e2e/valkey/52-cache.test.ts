// @engines valkey-9.1
import { Size } from 'cdk8s';
import { ValkeyPurpose } from '../../../lib';
import { apply, exec, list, resetNamespaces, waitFor } from '../helpers/cluster';
import { engine, memberPods, replaced, settled } from '../helpers/engine';
import { deleteByForce } from '../helpers/faults';
import { Gap, Ledger, rowSummary } from '../helpers/ledger';
import { CLIENT } from '../helpers/load';
import { expectShortPause, losePrimary } from '../helpers/lost-primary';
import { gaps, print, repeats, scenario } from '../helpers/scenario';
import { withOwnApp } from '../helpers/shared-app';
import { startManifests } from '../helpers/start-app';
import { deletion, switchOverAndFailOver } from './failovers';
import { synthStore } from './jobs-under-test';
import { command, setting } from './members';

const VALUE_BYTES = 100_000;

async function loseAllPods(): Promise<void> {
  const pods = await memberPods();
  await deleteByForce(...pods.map(({ metadata }) => metadata.name));
  await Promise.all(pods.map((pod) => replaced(pod)));
}

withOwnApp();

describe('a cache without volumes', () => {
  beforeAll(async () => {
    await resetNamespaces();
    await startManifests(synthStore({ purpose: ValkeyPurpose.CACHE }, { storage: undefined }));
  });

  scenario('has no claim, and keeps its keys when the primary is replaced or killed', async () => {
    expect(await list('persistentvolumeclaims')).toEqual([]);
    await switchOverAndFailOver(52);
  });

  scenario('evicts keys instead of rejecting writes or running out of memory, also during a full sync', async () => {
    const { primary: { metadata: { name } }, members } = await settled();
    const keys = Math.ceil(3 * Number(await setting(name, 'maxmemory')) / VALUE_BYTES);
    const restarts = async () =>
      (await memberPods()).flatMap(({ status }) => status.containerStatuses.map((one: any) => one.restartCount));
    const before = await restarts();
    await exec(CLIENT, ['node', '-e', `require('/load/valkey').connect('jobs-primary').then(async (client) => {
      for (let i = 0; i < ${keys}; i++) await client.set('page:' + i, crypto.randomBytes(${VALUE_BYTES}));
      client.disconnect();
    })`], { seconds: 180 });
    const replica = (await memberPods())
      .find(({ metadata }) => metadata.name === members.find((member) => member !== name))!;
    await deleteByForce(replica.metadata.name);
    await replaced(replica);
    await settled();
    const [kept, copied] = [await command(name, 'DBSIZE'), await command(replica.metadata.name, 'DBSIZE')].map(Number);
    print(52, `${keys} values of ${VALUE_BYTES} bytes written, ${kept} kept, ${copied} on a new replica`);
    expect(kept).toBeLessThan(keys / 2);
    expect(copied).toBe(kept);
    expect(Math.max(...await restarts())).toBeLessThanOrEqual(Math.max(...before));
  });

  scenario('keeps the maxmemory of its old pods while a larger pod can\'t start', async () => {
    const { primary: { metadata: { name } } } = await settled();
    const before = await setting(name, 'maxmemory');
    const resources = { memory: Size.gibibytes(4), cpu: '640' };
    await apply(synthStore({ purpose: ValkeyPurpose.CACHE, parameters: { timeout: '900' } }, { storage: undefined, resources }));
    await waitFor('the new configuration', 180, async () => await setting(name, 'timeout') === '900');

    expect(await setting(name, 'maxmemory')).toBe(before);
    await apply(synthStore({ purpose: ValkeyPurpose.CACHE }, { storage: undefined }));
    await settled();
  });

  scenario('starts empty when all pods are lost', async () => {
    const began = Date.now();
    await loseAllPods();
    const { primary } = await settled();
    print(52, `all pods force-deleted: healthy after ${((Date.now() - began) / 1000).toFixed(0)} s`);
    expect(await command(primary.metadata.name, 'DBSIZE')).toBe('0');
  });

  // the first election is the first time that the Sentinels of the replicas save the epoch of the bootstrap themselves
  scenario('keeps its keys in the first two switchovers after each start', async () => {
    const { graceful } = engine.pauses;
    for (let start = 0; start < repeats(5); start++) {
      if (start > 0) await loseAllPods();
      await settled();
      const ledger = await Ledger.open();
      try {
        const found: Gap[] = [];
        for (const name of ['first', 'second']) found.push(await losePrimary(ledger, `${name} graceful deletion`, deletion));
        const rows = await ledger.verify();
        print(52, `switchovers after a start: ${gaps(found.map(({ service }) => service), graceful)}, ${rowSummary(rows)}`);
        expectShortPause(rows, found, graceful);
      } finally {
        await ledger.close();
      }
    }
  });
});
