import { randomBytes } from 'crypto';
import { hasStarted, isOwnedBy } from '../releases/rules';
import { HIBERNATED, KubeObject, ObjectSet, componentOf, idFor } from '../../analysis/objects';
import { constructName, hasFailed, isManualRun, isRunningJob } from '../progress/diagnosis';
import { CHECK_PLACE, Session, nameAndSources, oneCalled, openSession } from '../cluster';
import { POLL_MS, StatusReader, reportOf, waitForResult } from '../progress';
import { Waiting } from '../system';
import { ExitCode, InputError, Invocation, forTerminal, secondsOf } from '../terminal';

/** Starts the Jobs of a backup or a drill from their CronJobs, one after the other. */
export async function runNow(task: 'backup' | 'drill', invocation: Invocation): Promise<ExitCode> {
  const { options } = invocation;
  const seconds = options.timeout ? secondsOf(options, 'timeout') : Infinity;
  const session = await openSession(invocation, { writes: !options['dry-run'] });
  const objects = await session.cluster.list(['CronJob.batch', 'StatefulSet.apps'], session.namespace);
  const first = cronJobOf(task, objects, session.namespace, invocation);
  // the members of a StatefulApp have one each
  const others = objects.filter((one) => one.kind === 'CronJob' && componentOf(one) === task
    && constructName(one) === constructName(first)
      && /^-\d+$/.test(one.metadata.name.slice(first.metadata.name.length)));
  let worst = ExitCode.OK;
  for (const cronJob of [first, ...others]) {
    const subject = others.length === 0 ? constructName(first)
      : `${constructName(first)}-${cronJob.metadata.name.slice(first.metadata.name.length + 1) || 0}`;
    worst = Math.max(worst, await runJobOf(cronJob, session, seconds, invocation, subject));
  }
  return worst;
}

/** Returns the Jobs of a CronJob that were started manually, and have failed. */
function failedManualRunsOf(cronJob: KubeObject, live: ObjectSet): KubeObject[] {
  return live.ofType('Job').filter((job) => isOwnedBy(job, cronJob) && hasFailed(job) && isManualRun(job));
}

/** Starts a Job from the CronJob of a backup or a drill, and ends with its log and its result. */
export async function runJobOf(
  cronJob: KubeObject, { kubectl, cluster, namespace }: Session, seconds: number, invocation: Invocation,
  subject = constructName(cronJob),
): Promise<ExitCode> {
  const [{ options, print, warn }, task] = [invocation, componentOf(cronJob)!];
  const call = async (...args: string[]): Promise<string> => (await kubectl.run([...args, `--namespace=${namespace}`])).trimEnd();
  const name = `${cronJob.metadata.name}-${randomBytes(3).toString('hex')}`;
  const create = ['create', 'job', name, `--from=cronjob/${cronJob.metadata.name}`];
  if (options['dry-run']) {
    print(await call(...create, '--dry-run=server', '--output=json'));
    return ExitCode.OK;
  }
  // a Job that is created manually ignores `concurrencyPolicy`
  const selector = `app.kubernetes.io/instance=${constructName(cronJob)}`;
  const running = async (): Promise<KubeObject | undefined> => (await cluster.list(['Job.batch'], namespace, selector))
    .find((job) => componentOf(job)?.startsWith(task) && isRunningJob(job));
  const other = (await running())?.metadata.name;
  if (other !== undefined) {
    warn(`waiting for the end of the Job ${other}`);
    await new Waiting(POLL_MS).until(other, seconds, async () => !await running())
      .catch(() => Promise.reject(new InputError(`the Job ${other} is still running after --timeout ${options.timeout}: wait longer, or delete it`)));
  }
  await call(...create);
  warn(`started the Job ${name}, which continues if you stop this command`);
  const reader = new StatusReader(kubectl, { namespaces: [namespace], names: [name], withLogs: true }, cluster);
  const { status, snapshot } = await waitForResult(reader, seconds, invocation);
  const pods = snapshot.live.filter(({ kind, metadata }) => kind === 'Pod' && metadata.labels?.['job-name'] === name);
  const log = (await Promise.all(pods.map((pod) => cluster.logOfPod(pod)))).join('');
  print([...log.split('\n').map(forTerminal), ...status.state === 'done' ? [] : reportOf(status, snapshot.now)].join('\n'));
  const live = new ObjectSet(snapshot.live);
  const job = live.get(idFor('Job', namespace, name));
  // a finished pod keeps its scratch volume, and one that can't start would block the next run
  if (status.state === 'done' || (status.state === 'failed' && job && !hasStarted(job, live))) {
    await call('delete', 'job', name, '--ignore-not-found');
  }
  // `status` would still report an earlier manual run that has failed
  for (const { metadata } of status.state === 'done' ? failedManualRunsOf(cronJob, live) : []) {
    await call('delete', 'job', metadata.name, '--ignore-not-found');
  }
  const outcome = { done: 'has succeeded', failed: 'has failed', waiting: 'is still running' }[status.state];
  print(`The ${task} of ${subject} ${outcome}.`);
  return status.state === 'done' ? ExitCode.OK : ExitCode.FAILED;
}

function cronJobOf(task: string, objects: KubeObject[], namespace: string, invocation: Invocation): KubeObject {
  const { name } = nameAndSources(invocation);
  const all = objects.filter(({ kind }) => kind === 'CronJob')
    .filter((object) => componentOf(object) === task && object.metadata.name === `${constructName(object)}-${task}`);
  const operator = task === 'backup' ? `. With CloudNativePG, use kubectl cnpg backup ${name ?? 'NAME'} -n ${namespace}` : '';
  const { cronJob } = oneCalled(name, all.map((one) => ({ name: constructName(one), namespace, cronJob: one })), {
    what: `server with a ${task}`,
    where: `the namespace ${namespace}`,
    otherwise: `set the prop backup, or ${CHECK_PLACE}${operator}`,
  });
  if (objects.some(({ metadata }) => metadata.name === constructName(cronJob) && metadata.annotations?.[HIBERNATED])) {
    throw new InputError(`${constructName(cronJob)} is hibernated, and a ${task} needs its members: wake it first`);
  }
  if (cronJob.spec.suspend) {
    invocation.warn(`warning: the CronJob ${cronJob.metadata.name} is suspended, which doesn't stop this run`);
  }
  return cronJob;
}
