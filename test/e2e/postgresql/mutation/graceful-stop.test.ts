import { underTraffic } from '../../app/traffic';
import { changeUnderTraffic, expectNoFailedRequests } from '../../app/change-under-traffic';
import { kubectl } from '../../helpers/cluster';
import { expectPasses, expectDetected } from '../../helpers/mutation';
import { restore, rollout } from '../../helpers/engine';
import { scenario } from '../../helpers/scenario';
import { applyShop } from '../../helpers/shop';

/** Removes the `preStop` hook and almost all of the grace period. */
const withoutGrace = (object: any): void => {
  if (object.kind !== 'Deployment' || object.metadata.name !== 'api') return;
  const pod = object.spec.template.spec;
  for (const container of pod.containers) delete container.lifecycle;
  pod.terminationGracePeriodSeconds = 1;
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
    await expectDetected('preStop removed', await restart('without preStop'));
  });
});
