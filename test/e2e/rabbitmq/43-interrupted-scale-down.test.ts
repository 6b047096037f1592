// @engines rabbitmq-4.3
import { MessageBrokerProps, RabbitmqQueueType } from '../../../lib';
import { apply, list, resetNamespaces, sleep, waitFor } from '../helpers/cluster';
import { withoutController } from '../helpers/controller-outage';
import { settled } from '../helpers/engine';
import { print, scenario } from '../helpers/scenario';
import { withOwnApp } from '../helpers/shared-app';
import { startManifests } from '../helpers/start-app';
import { transformManifests } from '../helpers/transform';
import { waitForNoReason } from '../helpers/wait-reason';
import { callApi, getApi, memberPods, withChannel } from './members';
import { synthBroker } from './pipeline-under-test';

const QUEUES = [{ name: 'work' }, { name: 'log', queueType: RabbitmqQueueType.STREAM }];
const MESSAGES = 20;
/** A member that takes its removal for a restart has stopped by then. */
const OUTAGE_SECONDS = 170;

const broker = (props: Partial<MessageBrokerProps>): string => synthBroker({ virtualHosts: [{ name: '/', queues: QUEUES }] }, props);
const publish = (): Promise<unknown> => withChannel(`
  for (const { name } of ${JSON.stringify(QUEUES)}) {
    for (let i = 0; i < ${MESSAGES}; i++) channel.sendToQueue(name, Buffer.from('x'), { persistent: true });
  }
  await channel.waitForConfirms();`);

async function expectOneMemberWithAllMessages(): Promise<void> {
  await settled(1);
  await waitForNoReason();
  await publish();
  for (const { name } of QUEUES) {
    await waitFor(`all messages in ${name}`, 60, async () => (await getApi('events-0', `queues/%2F/${name}`)).messages === 2 * MESSAGES);
  }
}

withOwnApp();

describe('a scale-down from 3 members to 1', () => {
  beforeEach(async () => {
    await resetNamespaces();
    await startManifests(broker({ members: 3 }));
    await publish();
    // an empty classic queue holds no member
    await callApi('events-2', 'PUT', 'queues/%2F/replies',
      { durable: true, arguments: { 'x-queue-type': 'classic', 'x-queue-leader-locator': 'client-local' } });
  });

  scenario('waits for a controller that is down', async () => {
    await withoutController(async () => {
      await apply(transformManifests(broker({ members: 1 }), (object) => {
        if (object.kind === 'Deployment') object.spec.replicas = 0;
      }));
      await sleep(OUTAGE_SECONDS);
      expect(await memberPods()).toHaveLength(3);
    });

    await expectOneMemberWithAllMessages();
    print(43, `3 to 1 with the controller down for ${OUTAGE_SECONDS} s: 0 messages lost`);
  });

  scenario('finishes before a hibernation', async () => {
    const began = Date.now();
    await apply(broker({ members: 1 }));
    await sleep(2);
    await apply(broker({ members: 1, hibernate: true }));
    await waitFor('the members and the controller to stop', 240, async () =>
      (await list('pods', 'app.kubernetes.io/component in (broker,controller)')).length === 0);
    const seconds = (Date.now() - began) / 1000;
    await apply(broker({ members: 1 }));

    await expectOneMemberWithAllMessages();
    print(43, `3 to 1 and hibernation: stopped after ${seconds.toFixed(0)} s, 0 messages lost`);
  });
});
