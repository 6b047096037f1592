// @engines all
// @level smoke
import { statusesOf } from '../../lib/cli/progress/diagnosis';
import { UP } from './helpers/time-budgets';
import { exec, get, list } from './helpers/cluster';
import { engine, memberHost, memberPods } from './helpers/engine';
import { CLIENT } from './helpers/load';
import { print, scenario } from './helpers/scenario';

describe('first apply to an empty namespace', () => {
  scenario('all pods are ready in time, and no container has restarted', async () => {
    const seconds = Number(process.env.E2E_UP_SECONDS);
    if (!process.env.E2E_UP_SECONDS) return print(1, 'start: not measured, because E2E_KEEP uses an existing app');
    print(1, `from apply to the app and the members ready: ${seconds.toFixed(1)} s (expected ${UP.expected} s)`);
    expect(seconds).toBeLessThanOrEqual(UP.budget);
    // on a fast machine, a crash and its back-off would stay within the budget
    const containers = (await list('pods')).flatMap(statusesOf);
    expect(containers.filter(({ restartCount }) => restartCount > 0)).toEqual([]);
  });

  scenario('the app reads and writes data through its public endpoint', async () => print(1, await engine.smokeTest()));

  scenario('the DNS name of each member resolves to its pod', async () => {
    const pods = await memberPods();
    for (const pod of pods) {
      const host = memberHost(Number(pod.metadata.name.split('-').at(-1)));
      const script = `require('node:dns').lookup('${host}', (error, address) => console.log(error ?? address))`;
      expect((await exec(CLIENT, ['node', '-e', script])).trim()).toBe((await get(`pod/${pod.metadata.name}`)).status.podIP);
    }
    print(1, `names that resolve to their member: ${pods.length} of ${pods.length}`);
  });
});
