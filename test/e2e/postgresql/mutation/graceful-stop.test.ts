// @engines postgresql-18
// @needs readme postgresql-17
// @mutates app/02-rolling-update
import { underTraffic } from '../../app/traffic';
import { changeUnderTraffic, expectNoFailedRequests } from '../../app/change-under-traffic';
import { kubectl } from '../../helpers/cluster';
import { expectPasses, expectDetected } from '../../helpers/mutation';
import { restore, rollout } from '../../helpers/engine';
import { scenario } from '../../helpers/scenario';
import { applyShop } from '../../helpers/shop';

/** A request fails only if it arrives before the nodes have removed the endpoint, so a rollout under a low load can be lucky. */
const MAX_ROLLOUTS = 5;

/** Removes the `preStop` hook, and the seconds for which the API itself serves after SIGTERM, which would take the hook's place. */
const withoutGrace = (object: any): void => {
  if (object.kind !== 'Deployment' || object.metadata.name !== 'api') return;
  for (const container of object.spec.template.spec.containers) {
    delete container.lifecycle;
    container.env = [...container.env ?? [], { name: 'DRAIN_SECONDS', value: '0' }];
  }
};

describe('mutation of scenario 2: rollout of a web app', () => {
  const traffic = underTraffic(restore);

  /** Replaces all pods of the API under load; returns the check of scenario 2. */
  async function restart(label: string): Promise<() => void> {
    const { windows } = await changeUnderTraffic([traffic()], label, async () => {
      await kubectl(['rollout', 'restart', 'deployment/api']);
      return rollout('api');
    });
    return () => expectNoFailedRequests(windows);
  }

  scenario('detects pods that stop without draining their connections', async () => {
    await expectPasses('graceful shutdown', await restart('with preStop'));
    await applyShop({ change: withoutGrace });
    await rollout('api');
    let check = await restart('without draining');
    for (let done = 1; done < MAX_ROLLOUTS && (await traffic().window('without draining')).failed === 0; done++) {
      check = await restart('without draining');
    }
    await expectDetected('preStop and the API\'s own delay removed', check);
  });
});
