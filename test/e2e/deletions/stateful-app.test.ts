// @engines postgresql-18
// @needs readme postgresql-17
// @set-up real/set-up.ts
// @level round
import { Chart, Size } from 'cdk8s';
import { Health, StatefulApp, StatefulAppProps, Volume } from '../../../lib';
import { NAMESPACE, apply, exec, get, kubectl, resetNamespaces, waitFor } from '../helpers/cluster';
import { runDocumented } from '../helpers/documented-commands';
import { LOAD_IMAGE } from '../helpers/load';
import { newApp, objectsIn } from '../helpers/new-app';
import { scenario } from '../helpers/scenario';
import { ROLLOUT_SECONDS } from '../helpers/time-budgets';

const CLI = 'npx --no-install cdk8s-patterns';
const RESTORE = { restoreFrom: { backup: 'queue-20261124-020000' } };

/** Without the restored claims, as a tool that applies them last. */
function synth(props: Partial<StatefulAppProps> = {}): string {
  const chart = new Chart(newApp(), 'queue', { namespace: NAMESPACE });
  new StatefulApp(chart, 'queue', {
    image: LOAD_IMAGE,
    command: ['sh', '-c', 'trap exit TERM; sleep 86400 & wait'],
    health: Health.none('it only holds the volume'),
    resources: { cpu: '10m', memory: Size.mebibytes(64) },
    members: 1,
    volumes: { '/data': Volume.perPod(Size.gibibytes(1)) },
    ...props,
  });
  const items = objectsIn(chart).filter(({ kind }) => kind !== 'PersistentVolumeClaim');
  return JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
}

async function rollOut(props?: Partial<StatefulAppProps>): Promise<void> {
  await apply(synth(props));
  await kubectl(['rollout', 'status', 'statefulset/queue', `--timeout=${ROLLOUT_SECONDS}s`]);
}

describe('a StatefulApp', () => {
  beforeAll(resetNamespaces);

  scenario('starts during a restore only on a volume with files', async () => {
    await apply(synth(RESTORE));
    await waitFor('the refusal', ROLLOUT_SECONDS, async () =>
      (await get('pod/queue-0')).status.initContainerStatuses[0].restartCount > 0);
    expect(await runDocumented([`${CLI} status --name queue || true`]))
      .toMatch(/the volume data has no files[^]*remove restoreFrom[^]*claims first/);

    await rollOut();
    await exec('queue-0', ['touch', '/data/note']);
    await rollOut(RESTORE);
  });

  scenario('is not restarted by deploy while its claim is Terminating', async () => {
    const { uid } = (await get('pod/queue-0')).metadata;
    await kubectl(['delete', 'pvc/data-queue-0', '--wait=false']);
    const files = { 'queue.json': synth({ env: { CHANGED: 'yes' } }) };

    for (const command of ['diff --cluster', 'deploy']) {
      expect(await runDocumented([`${CLI} ${command} queue.json || echo refused`], files))
        .toMatch(/claim-terminating[^]*refused/);
    }
    const { metadata } = await get('pod/queue-0');
    expect([metadata.uid, metadata.deletionTimestamp]).toEqual([uid, undefined]);
  });
});
