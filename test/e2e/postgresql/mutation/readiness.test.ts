// @engines postgresql-18
// @needs readme postgresql-17
// @mutates app/03-lost-api-pod
import { expectRemoved, loseApiPod } from '../../app/lost-api-pod';
import { underTraffic } from '../../app/traffic';
import { expectPasses, expectDetected } from '../../helpers/mutation';
import { restore, rollout } from '../../helpers/engine';
import { prepareSignal, removeSignaller } from '../../helpers/faults';
import { scenario } from '../../helpers/scenario';
import { applyShop } from '../../helpers/shop';

const withoutReadiness = (object: any): void => {
  if (object.kind === 'Deployment' && object.metadata.name === 'api') delete object.spec.template.spec.containers[0].readinessProbe;
};

describe('mutation of scenario 3: frozen pod of a web app', () => {
  const traffic = underTraffic(async () => {
    await removeSignaller();
    await restore();
  });

  scenario('detects a missing readiness probe', async () => {
    const frozen = await loseApiPod(traffic(), (pod) => prepareSignal(pod, 'SIGSTOP'));
    await expectPasses('readiness probe', () => expectRemoved(frozen));
    await applyShop({ change: withoutReadiness });
    await rollout('api');
    const blind = await loseApiPod(traffic(), (pod) => prepareSignal(pod, 'SIGSTOP'));
    await expectDetected('readiness probe removed', () => expectRemoved(blind));
  });
});
