// @engines rabbitmq-4.3
import { Duration } from 'cdk8s';
import { RabbitmqEngineProps, RabbitmqExchangeType, RabbitmqImage, RabbitmqProtocol, RabbitmqQueueType } from '../../../lib';
import { asClient } from '../helpers/clients';
import { apply, exec, get, sleep, waitFor } from '../helpers/cluster';
import { memberName, replaced, rolled, settled } from '../helpers/engine';
import { RABBITMQ_IMAGE } from '../engines/images';
import { deleteByForce, deleteGracefully } from '../helpers/faults';
import { startPod } from '../helpers/load';
import { print, scenario } from '../helpers/scenario';
import { discardApp } from '../helpers/shared-app';
import { waitForReason } from '../helpers/wait-reason';
import { getApi, memberPods, withChannel } from './members';
import { synthBroker } from './pipeline-under-test';

const POD = memberName(0);
const WORKER = 'task-worker';
const TYPES = Object.values(RabbitmqExchangeType).filter((type) => type.startsWith('x-'));
const QUEUES = [
  { name: 'scheduled', messageTtl: Duration.seconds(2), deadLetterExchange: 'amq.direct', deadLetterRoutingKey: 'due' },
  { name: 'due' },
  { name: 'tasks', singleActiveConsumer: true },
  { name: 'quorum', maxPriority: 9 },
  { name: 'classic', maxPriority: 9, queueType: RabbitmqQueueType.CLASSIC, deadLetterExchange: 'amq.fanout' },
];
const PROPS: Partial<RabbitmqEngineProps> = {
  // for the official image, the synthesis rejects a missing plugin
  image: RabbitmqImage.of(RABBITMQ_IMAGE.options),
  parameters: { 'deprecated_features.permit.transient_nonexcl_queues': 'true', 'deprecated_features.permit.global_qos': 'true' },
  plugins: ['rabbitmq_event_exchange', 'rabbitmq_shovel_management'],
  virtualHosts: [{
    name: '/',
    queues: QUEUES,
    exchanges: TYPES.map((exchangeType) => ({ name: exchangeType, exchangeType })),
    bindings: [
      { exchange: 'amq.direct', queue: 'due', routingKey: 'due' },
      { exchange: RabbitmqExchangeType.CONSISTENT_HASH, queue: 'quorum', routingKey: '1' },
      { exchange: 'amq.headers', queue: 'classic', arguments: { format: 'pdf' } },
    ],
    shovels: [{ name: 'due', queue: 'due', toQueue: 'tasks' }],
  }],
};

const report = async () => JSON.parse(await exec(WORKER, ['cat', '/dev/shm/report']));
const working = (since = Date.now()) => waitFor('replies and tasks', 180, async () => {
  const found = await report();
  return found.replies.at(-1) > since && found.tasks.at(-1) > since && found;
});
const pause = (times: number[], since: number) =>
  (Math.max(...times.slice(1).map((time, i) => (time > since ? time - times[i] : 0))) / 1000).toFixed(1);

async function survive(name: string, fault: () => Promise<unknown>): Promise<void> {
  await working();
  const started = Date.now();
  await fault();
  await settled();
  const { replies, tasks } = await working();
  print(52, `${name}: transient queues paused ${pause(replies, started)} s, delayed and shovelled tasks ${pause(tasks, started)} s`);
}

async function replace(node: string, remove: (pod: string) => Promise<unknown>): Promise<void> {
  const pod = await get(`pod/${node.split(/[@.]/)[1]}`);
  await remove(pod.metadata.name);
  await replaced(pod);
}

describe('a running broker that gets plugins and deprecated features', () => {
  beforeAll(async () => {
    await apply(synthBroker(PROPS));
    await rolled();
    await waitFor('the shovel', 120, () => getApi(POD, 'parameters/shovel/%2F/due'));
    await waitFor('the last binding', 120, async () => (await getApi(POD, 'bindings/%2F/e/amq.headers/q/classic')).length > 0);
    await startPod(WORKER, ['node', '/load/rabbitmq-tasks.js'], asClient());
  });
  afterAll(discardApp);

  scenario('routes by the exchange types of plugins, and delivers by priority', async () => {
    const exchanges = await getApi(POD, 'exchanges/%2F?columns=name');
    expect(exchanges).toEqual(expect.arrayContaining([...TYPES, 'amq.rabbitmq.event'].map((name) => ({ name }))));
    expect((await getApi(POD, 'queues/%2F/classic')).policy).toBe('queue classic');
    expect(await withChannel(`const order = [];
      for (const [exchange, queue] of [['x-consistent-hash', 'quorum'], ['amq.headers', 'classic']]) {
        for (const priority of [1, 9, 5]) channel.publish(exchange, 'key', Buffer.from(''), { priority, headers: { format: 'pdf' } });
        await channel.waitForConfirms();
        for (let i = 0; i < 3; i++) order.push((await channel.get(queue, { noAck: true })).properties.priority);
      }
      return order;`)).toEqual([9, 5, 1, 9, 5, 1]);
  });

  scenario('holds a rollout that would deny a feature in use', async () => {
    await working();
    const uids = async () => (await memberPods()).map(({ metadata }) => [metadata.uid, metadata.deletionTimestamp]);
    const before = await uids();
    await apply(synthBroker({ ...PROPS, parameters: {} }));
    try {
      print(52, await waitForReason('transient_nonexcl_queues is in use'));
      await sleep(10);
      expect(await uids()).toEqual(before);
    } finally {
      await apply(synthBroker(PROPS));
    }
  });

  scenario('serves a Celery-like client, delayed messages and a shovel through failovers and a rolling update', async () => {
    const queueNode = async () => (await getApi(POD, 'queues/%2F/worker.pidbox')).node;
    await rolled();
    await survive('forced failover of the transient queue', async () => replace(await queueNode(), deleteByForce));
    await survive('forced failover of the shovel', async () => replace((await getApi(POD, 'shovels'))[0].node, deleteByForce));
    await survive('switchover', async () => replace(await queueNode(), deleteGracefully));
    await survive('rolling update', async () => {
      await apply(synthBroker({ ...PROPS, protocols: [RabbitmqProtocol.WEB_STOMP, RabbitmqProtocol.WEB_MQTT], plugins: [...PROPS.plugins!, 'absent'] }));
      await rolled();
    });
    await exec(WORKER, ['touch', '/dev/shm/stop']);
    await waitFor('all confirmed tasks', 240, async () => (await report()).pending === 0);
    print(52, `${(await report()).confirmed} tasks confirmed, all done`);
  });

  scenario('listens for the protocols of that update, and reports the plugin that the image lacks', async () => {
    const { listeners } = await getApi(POD, 'overview');
    expect(listeners.map(({ port }: { port: number }) => port)).toEqual(expect.arrayContaining([1883, 15674, 15675, 61613]));
    print(52, await waitForReason('the plugin absent is enabled, but not running'));
  });
});
