// @engines postgresql-18
// @needs readme postgresql-17
import { UNREADY } from '../helpers/time-budgets';
import { isReady, list } from '../helpers/cluster';
import { rollout } from '../helpers/engine';
import { deleteByForce, prepareSignal, removeSignaller } from '../helpers/faults';
import { print, scenario } from '../helpers/scenario';
import { API } from '../helpers/shop';
import { ApiFault, expectRemoved, loseApiPod } from './lost-api-pod';
import { trafficSummary, underTraffic } from './traffic';

const faults: [string, ApiFault][] = [
  ['a force-deleted pod', async (pod) => () => deleteByForce(pod.metadata.name)],
  ['a server killed with SIGKILL', (pod) => prepareSignal(pod, 'SIGKILL')],
  ['a server frozen with SIGSTOP', (pod) => prepareSignal(pod, 'SIGSTOP')],
];

describe('failure of one pod of a web app under 200 requests per second', () => {
  const traffic = underTraffic(removeSignaller);

  for (const [name, fault] of faults) {
    scenario(`no request fails after the pod is removed from the Service: ${name}`, async () => {
      const lost = await loseApiPod(traffic(), fault);
      print(3, `${name}: removed from the Service after ${lost.removedAfter.toFixed(1)} s (expected ${UNREADY.expected} s), replaced after ${lost.replaced.toFixed(1)} s; `
        + `before the removal ${trafficSummary(lost.until)}; afterwards ${trafficSummary(lost.after)}`);
      expectRemoved(lost);
    });
  }

  scenario('all pods are ready again', async () => {
    await rollout('api');
    expect((await list('pods', API)).filter(isReady)).toHaveLength(3);
  });
});
