// @engines rabbitmq-4.3
import { RabbitmqImage } from '../../../lib';
import { apply, list, sleep, waitFor } from '../helpers/cluster';
import { memberPods, restore, settled } from '../helpers/engine';
import { RABBITMQ_IMAGE } from '../engines/images';
import { print, scenario } from '../helpers/scenario';
import { waitForNoReason, waitForReason } from '../helpers/wait-reason';
import { synthBroker } from './pipeline-under-test';

/** Several loops of the controller and of the members. */
const OBSERVED_SECONDS = 15;

const uids = async (): Promise<string[]> => (await memberPods()).map(({ metadata }) => metadata.uid);

describe('a setting with which the server doesn\'t boot', () => {
  scenario('is reported, and all members continue with the previous settings', async () => {
    await settled();
    const [before, began] = [await uids(), Date.now()];
    // for the official image, the synthesis rejects the plugin
    const image = RabbitmqImage.of(RABBITMQ_IMAGE.options);
    await apply(synthBroker({ image, plugins: ['absent'], parameters: { 'absent.size': '1' } }));
    await waitFor('the Event', 400, async () => JSON.stringify(await list('events', '', '--field-selector=reason=SettingRejected')).includes('absent.size'));
    await settled();
    const seconds = (Date.now() - began) / 1000;
    await sleep(OBSERVED_SECONDS);
    print(53, `all members ready after ${seconds.toFixed(0)} s: "${await waitForReason('runs with its previous settings', 'absent.size')}"`);
    expect((await uids()).filter((uid) => !before.includes(uid))).toHaveLength(1);
  });

  scenario('is no longer reported after it is reverted', async () => {
    await restore();
    await waitForNoReason();
  });
});
