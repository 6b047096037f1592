// @engines postgresql-18
// @needs main readme postgresql-17
// @set-up updates/set-up.ts
import { App, Chart, Duration, Size } from 'cdk8s';
import { FileSource, Health, PodManagementPolicy, Port, Probe, StatefulApp, StatelessWebApp, UpdateStrategy } from '../../../lib';
import { PYTHON } from '../../../lib/workload';
import { KubeObject, NAMESPACE, apply, isReady, kubectl, list, sleep, waitFor } from '../helpers/cluster';
import { newApp } from '../helpers/new-app';
import { scenario } from '../helpers/scenario';
import { ROLLOUT_SECONDS } from '../helpers/time-budgets';

const WORKLOADS = ['web', 'parallel', 'ordered'];
const PODS = 2;
/** Longer than the interval of the controller. */
const LEFT_ALONE_SECONDS = 15;

/** The broken version lacks the file that the readiness probe requests. */
function synth(version: 'good' | 'broken'): string {
  const chart = new Chart(newApp(), 'rollback', { namespace: NAMESPACE });
  const program = {
    image: PYTHON.image,
    command: ['python3', '-c', 'import os, runpy, signal; signal.signal(15, lambda *_: os._exit(0)); os.chdir("/site"); runpy.run_module("http.server", run_name="__main__")'],
    env: { VERSION: version },
    files: { [`/site/${version}`]: FileSource.text(version) },
    health: Health.of({ readiness: Probe.http('/good', { period: Duration.seconds(3) }), liveness: Probe.http('/') }),
    lifecycle: { preStopSleep: Duration.seconds(1) },
    resources: { cpu: '20m', memory: Size.mebibytes(64) },
  };
  const stateful = { ...program, members: PODS, ports: [Port.http('http', 8000)] };
  new StatelessWebApp(chart, 'web', { ...program, port: 8000, replicas: PODS });
  new StatefulApp(chart, 'parallel', stateful);
  new StatefulApp(chart, 'ordered', { ...stateful, podManagementPolicy: PodManagementPolicy.ORDERED_READY, updateStrategy: UpdateStrategy.rolling({ replaceStuckPods: true }) });
  return App.of(chart).synthYaml();
}

const pods = () => list('pods', 'app.kubernetes.io/component in (web,stateful)');
const isBroken = ({ spec }: KubeObject) => spec.containers[0].env.some(({ value }: any) => value === 'broken');
const uids = (objects: KubeObject[]) => objects.map(({ metadata }) => metadata.uid);
const allGood = () => waitFor('only ready pods of the good version', ROLLOUT_SECONDS, async () => {
  const found = await pods();
  return found.length === WORKLOADS.length * PODS && found.every((pod) => isReady(pod) && !isBroken(pod)) && found;
});

describe('a failed rollout of a Deployment, and of StatefulSets with both pod management policies,', () => {
  scenario('is undone by applying the previous manifests, and the other pods continue to run', async () => {
    await apply(synth('good'));
    await allGood();
    await apply(synth('broken'));
    const failed = await waitFor('one broken pod of each workload', ROLLOUT_SECONDS, async () => {
      const found = await pods();
      return found.filter(isBroken).length === WORKLOADS.length && found;
    });
    await sleep(LEFT_ALONE_SECONDS);
    expect(uids(await pods())).toEqual(uids(failed));

    const started = Date.now();
    await apply(synth('good'));

    expect(uids(await allGood())).toEqual(expect.arrayContaining(uids(failed.filter((pod) => !isBroken(pod)))));
    process.stdout.write(`e2e updates: all rollouts were undone ${((Date.now() - started) / 1000).toFixed(0)} s after the apply\n`);
    expect(await kubectl(['logs', 'deployment/ordered-rollback'])).toContain('deleted ordered-1');
  });
});
