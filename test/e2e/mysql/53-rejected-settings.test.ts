// @engines mysql-9.7
import { apply, list, sleep, waitFor } from '../helpers/cluster';
import { memberPods, restore, settled } from '../helpers/engine';
import { print, scenario } from '../helpers/scenario';
import { waitForNoReason, waitForReason } from '../helpers/wait-reason';
import { BlogOptions, synth } from './blog-under-test';

/** Several reconcile loops of the controller. */
const OBSERVED_SECONDS = 15;
const CHANGES: [reason: string, setting: string, options: BlogOptions][] = [
  ['BootstrapSettingChanged', 'lowerCaseTableNames', { lowerCaseTableNames: true }],
  ['SettingRejected', 'ft_boolean_syntax', { parameters: { ft_boolean_syntax: 'invalid' } }],
];

const uids = async (): Promise<string[]> => (await memberPods()).map(({ metadata }) => metadata.uid);

describe('a change that the server rejects', () => {
  for (const [reason, setting, options] of CHANGES) {
    scenario(`of ${setting} is reported, and all members continue with the previous settings`, async () => {
      const before = await uids();
      await apply(synth(options));
      await waitFor(`the Event ${reason}`, 300, async () => (await list('events', '', `--field-selector=reason=${reason}`)).length > 0);
      await settled();
      await sleep(OBSERVED_SECONDS);
      const why = await waitForReason(setting);
      const replaced = (await uids()).filter((uid) => !before.includes(uid)).length;
      print(53, `"${why}"; ${replaced} members replaced`);
      expect(replaced).toBeLessThanOrEqual(1);
    });
  }

  scenario('is no longer reported after it is reverted', async () => {
    await restore();
    await waitForNoReason();
  });
});
