// @engines rabbitmq-4.3
// @needs s3
// @level round
import { MessageBrokerProps, RecoveryTarget } from '../../../lib';
import { apply, resetNamespaces, waitFor } from '../helpers/cluster';
import { memberName } from '../helpers/engine';
import {
  HAS_STORE, STORE_SECRET, backupStore, deleteObjects, getObject, installStoreSecret, listObjects, newPrefix, putObject,
  runBackupJob, scenarioWithStore,
} from '../helpers/object-store';
import { print } from '../helpers/scenario';
import { withOwnApp } from '../helpers/shared-app';
import { startManifests } from '../helpers/start-app';
import { waitForReason } from '../helpers/wait-reason';
import { callApi, getApi, withChannel } from './members';
import { synthBroker } from './pipeline-under-test';

const POD = memberName(0);
const PREFIX = newPrefix();
const SOURCE = { store: backupStore(PREFIX), path: 'events', passphrase: STORE_SECRET };
const BACKUP: Partial<MessageBrokerProps> = { members: 1, backup: { ...SOURCE, retention: { count: 2 } } };
const MANUAL: [path: string, body: object][] = [
  ['vhosts/team', { description: 'ü' }],
  ['users/person', { password: 'only-for-this-test', tags: 'management' }],
  ['permissions/team/person', { configure: '', write: '', read: '.*' }],
  ['vhost-limits/team/max-queues', { value: 9 }],
  ['policies/team/short', { pattern: '', definition: { 'message-ttl': 9000 } }],
  ['operator-policies/team/shorter', { 'pattern': '', 'definition': { 'message-ttl': 8000 }, 'apply-to': 'queues' }],
  ['queues/team/log', { durable: true, arguments: { 'x-queue-type': 'stream' } }],
  ['queues/%2F/invoices', { durable: true }],
  ['exchanges/%2F/billing', { type: 'fanout', durable: true }],
];

const backups = async () => (await listObjects(`${PREFIX}/events/definitions/`)).map(({ key }) => key);
const runJob = (task: string) => runBackupJob(60, task);

/** The definitions, without those that belong to one bootstrap. */
async function definitions(): Promise<string[]> {
  const { users, vhosts, permissions, parameters, policies, queues, exchanges, bindings } = await getApi(POD, 'definitions');
  const person = users.find(({ name }: { name: string }) => name === 'person');
  return [person, vhosts, permissions, parameters, policies, queues, exchanges, bindings].flat().map((item) => JSON.stringify(item)).sort();
}

withOwnApp();

describe('backups of definitions', () => {
  let backedUp: string[];
  let time: string;
  let intact: Buffer;

  afterAll(async () => HAS_STORE && deleteObjects(PREFIX));

  scenarioWithStore('start right after the bootstrap, and pass the drill', async () => {
    await resetNamespaces();
    await installStoreSecret();
    await apply(synthBroker({}, BACKUP));
    await waitFor('the first backup', 300, async () => (await backups()).length > 0);
    for (const [path, body] of MANUAL) await callApi(POD, 'PUT', path, body);
    await callApi(POD, 'POST', 'bindings/%2F/e/billing/q/invoices', {});
    expect(await runJob('backup')).toContain('backup succeeded');
    [backedUp, time] = [await definitions(), new Date().toISOString()];
    expect(await runJob('drill')).toContain('drill succeeded');
  });

  scenarioWithStore('expire, and fail the drill if the newest one is damaged', async () => {
    await callApi(POD, 'DELETE', 'queues/%2F/invoices');
    await runJob('backup');
    const keys = await backups();
    expect(keys).toHaveLength(2);
    intact = await getObject(keys[1]);
    await putObject(keys[1], intact.subarray(0, -1));
    expect(await runJob('drill')).toContain('drill failed');
    await waitForReason('drill');
  });

  scenarioWithStore('are restored to a time after the loss of the namespace, and clients work', async () => {
    await resetNamespaces();
    await installStoreSecret();
    const started = Date.now();
    const manifests = synthBroker({}, { members: 1, restoreFrom: { ...SOURCE, target: RecoveryTarget.time(time) } });
    await apply(manifests);
    await waitFor('the restore', 400, () => getApi(POD, 'global-parameters/cdk8s-patterns-broker-id'));
    print(60, `${backedUp.length} definitions restored ${((Date.now() - started) / 1000).toFixed(0)} s after the apply`);
    expect(await definitions()).toEqual(backedUp);
    await startManifests(manifests, 1);
    expect(await withChannel(`channel.publish('billing', '', Buffer.from('paid'));
      await channel.waitForConfirms();
      return String((await channel.get('invoices')).content);`)).toBe('paid');
  });

  scenarioWithStore('of the restored broker can\'t use the path of the original', async () => {
    await apply(synthBroker({}, BACKUP));
    print(60, await waitForReason('is in use by another cluster'));
    expect(await backups()).toHaveLength(2);
    expect(await runJob('drill')).toMatch(/drill failed.*is in use by another cluster/);
  });

  scenarioWithStore('make a new broker on their path wait, until it may recover from them and continue the path', async () => {
    await resetNamespaces();
    await installStoreSecret();
    await apply(synthBroker({}, BACKUP));
    print(60, await waitFor('the reason', 400, () => waitForReason('backup.autoRecover: true')));
    await apply(synthBroker({}, { ...BACKUP, backup: { ...BACKUP.backup!, autoRecover: true } }));
    print(60, await waitFor('the reason', 400, () => waitForReason('is damaged', 'restoreFrom.backup')));
    const newest = (await backups())[1];
    await putObject(newest, intact);
    await waitFor('the next backup', 400, async () => (await backups()).at(-1) !== newest);
    expect((await getApi(POD, 'vhosts/team')).description).toBe('ü');
  });
});
