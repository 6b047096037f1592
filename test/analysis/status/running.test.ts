import { memoryUse, runningTasks, statusOf } from '../../../lib/cli/progress/diagnosis';
import { withOtherPath } from '../../../lib/cli/progress/diagnosis/remarks';
import { jobOfTask } from '../../../lib/cli/cluster/tasks/job';
import { aScheduledJob } from '../../given';
import { ago, running, toPostgres } from './failing-app';

function task(name: string, seconds: number, container: object, labels = {}, annotations = {}): any {
  const job = jobOfTask('shop', { 'cdk8s-patterns/run': name, ...labels },
    { annotations, spec: { containers: [container] } } as any, 60);
  const metadata = { ...job.metadata, creationTimestamp: ago(seconds) };
  return { ...job, metadata, spec: { ...job.spec, parallelism: 1 } };
}

describe('status', () => {
  test('lists the tasks that run, the oldest first, without their arguments', () => {
    const live = [
      task('run-a', 10, { command: ['rake', '--password=a'] }),
      task('run-b', 30, { command: ['/bin/sh', '-c', 'read', 'run', 'bin/rails', 'console'], tty: true }),
      task('copy-c', 20, {}, { 'cdk8s-patterns/copy-of': 'orders' }, { 'cdk8s-patterns/time': '09:30' }),
      { ...task('run-ended', 5, {}), status: { conditions: [{ type: 'Complete', status: 'True' }] } },
    ];

    expect(runningTasks(live).map(({ name, kind, subject }) => `${name} ${kind} ${subject}`))
      .toEqual(['run-b console bin/rails', 'copy-c copy orders at 09:30', 'run-a task rake']);
  });

  test('lists the run of a scheduled job', () => {
    const schedule = running({}, (_, chart) => aScheduledJob(chart)).find(({ kind }) => kind === 'CronJob');
    const job = task('report-1', 10, {});
    const ownerReferences = [{ kind: 'CronJob', name: 'report' }];
    const run = { ...job, metadata: { ...job.metadata, labels: {}, ownerReferences } };

    expect(runningTasks([schedule, run])).toMatchObject([{ name: 'report-1', kind: 'scheduled', subject: 'report' }]);
  });

  test('shows the memory of the main container that is nearest to its limit', () => {
    const live = running({}, toPostgres());
    const app = live.find(({ metadata }) => metadata.name === 'app-0');
    live.push({ ...app, metadata: { ...app.metadata, name: 'app-1' } });
    const usage = (name: string, container: string, memory: string) =>
      ({ metadata: { name, namespace: 'shop' }, containers: [{ name: container, usage: { memory } }] });
    const metrics: any[] = [
      usage('app-0', 'app', '204800Ki'), usage('app-1', 'app', '100Mi'), usage('orders-0', 'postgresql', '90Mi'),
      usage('orders-controller-0', 'controller', '127Mi'),
    ];

    expect(Object.fromEntries(memoryUse(live, metrics)))
      .toEqual({ 'shop/app': '200/256Mi', 'shop/orders': '90/1024Mi' });
  });

  test('notes an app without pods and a suspended job, which are done', () => {
    const live = running({}, (_, chart) => aScheduledJob(chart, { suspend: true })).filter(({ kind }) =>
      kind !== 'Pod');
    Object.assign(live.find(({ kind }) => kind === 'Deployment'), { status: {} }).spec.replicas = 0;

    const { state, constructs } = statusOf({ now: 0, namespaces: ['shop'], live, unread: [], logs: {} });

    expect([state, ...constructs.map(({ diagnoses }) => diagnoses[0].cause)]).toEqual(['done', 'no-pods', 'suspended']);
  });

  test.each([['backup', ['backup.path']], ['restoreFrom', undefined]])('offers another path for the passphrase of %s',
    (prop, props) => {
      const message = `the path a is encrypted with another passphrase: put that one into ${prop}.passphrase`;

      expect(withOtherPath({ state: 'waiting', cause: 'controller', message }).solutions?.map((one) => one.prop))
        .toEqual(props);
    });
});
