// @engines rabbitmq-4.3
import { RabbitmqQueueType, RabbitmqTag } from '../../../lib';
import { apply, kubectl, waitFor } from '../helpers/cluster';
import { memberName, restore, rollout } from '../helpers/engine';
import { print, scenario } from '../helpers/scenario';
import { waitForReason } from '../helpers/wait-reason';
import { callApi, getApi } from './members';
import { synthBroker } from './pipeline-under-test';

const POD = memberName(0);
const READ_ONLY = { configure: '^$', write: '^$', read: '.*' };
const MANUAL: [path: string, body: object][] = [
  ['vhosts/manual', { description: 'mine', tags: ['team'], default_queue_type: 'classic' }],
  ['users/person', { password: 'only-for-this-test', tags: 'management' }],
  ['permissions/%2F/person', READ_ONLY],
  ['permissions/manual/events', READ_ONLY],
  ['topic-permissions/manual/events', { exchange: 'amq.topic', write: '^a', read: '^a' }],
  ['user-limits/events/max-channels', { value: 900 }],
  ['vhost-limits/%2F/max-queues', { value: 900 }],
  ['policies/%2F/manual', { pattern: '^manual$', definition: { 'message-ttl': 9000 } }],
  ['operator-policies/%2F/manual', { 'pattern': '^manual$', 'definition': { 'message-ttl': 8000 }, 'apply-to': 'queues' }],
  ['queues/%2F/manual', { durable: true }],
  ['exchanges/%2F/manual', { type: 'fanout', durable: true }],
  ['global-parameters/manual', { value: 'mine' }],
];

async function setTags(tags: string): Promise<void> {
  const { password_hash } = await getApi(POD, 'users/events');
  await callApi(POD, 'PUT', 'users/events', { password_hash, tags });
}

async function reconciled(): Promise<void> {
  await rollout('events-controller');
  await waitFor('the controller to finish', 120, async () => {
    const pods = await kubectl(['get', 'pods', '-o', 'name']);
    return pods.match(/events-controller/g)?.length === 1 && /INFO provision[^]*INFO done/.test(await kubectl(['logs', 'deployment/events-controller']));
  });
}

describe('objects that were created by hand', () => {
  beforeAll(async () => {
    for (const [path, body] of MANUAL) await callApi(POD, 'PUT', path, body);
    await setTags('management');
  });
  afterAll(async () => {
    await restore();
    for (const [path] of [...MANUAL].reverse()) await callApi(POD, 'DELETE', path).catch(() => {}); // a scenario deletes a permission
    await setTags('');
  });

  scenario('are unchanged after a restart of the controller', async () => {
    const before = await getApi(POD, 'definitions');
    await kubectl(['rollout', 'restart', 'deployment/events-controller']);
    await reconciled();
    expect(await getApi(POD, 'definitions')).toEqual(before);
    print(51, `${MANUAL.length + 1} manual changes kept`);
  });

  scenario('remain when declared settings are added and removed, and a conflict blocks nothing else', async () => {
    await callApi(POD, 'DELETE', 'permissions/manual/administrator');
    await apply(synthBroker({
      access: [{ account: 'events', tags: [RabbitmqTag.MONITORING], maxConnections: 500 }],
      virtualHosts: [
        { name: '/', queues: [{ name: 'manual', singleActiveConsumer: true }] },
        { name: 'manual', defaultQueueType: RabbitmqQueueType.QUORUM, queues: [{ name: 'declared' }] },
      ],
    }));
    print(51, await waitForReason('the queue manual in / has x-single-active-consumer'));
    expect(await getApi(POD, 'vhosts/manual')).toMatchObject({ description: 'mine', tags: ['team'], default_queue_type: 'quorum' });
    expect(await getApi(POD, 'queues/manual/declared')).toMatchObject({ type: 'quorum' });
    expect(await getApi(POD, 'users/events')).toMatchObject({ tags: ['management', 'monitoring'], limits: { 'max-connections': 500 } });
    await restore();
    await reconciled();
    const { tags, limits } = await getApi(POD, 'users/events');
    expect({ tags, limits }).toEqual({ tags: ['management'], limits: { 'max-channels': 900 } });
  });
});
