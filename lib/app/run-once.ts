import { Duration } from 'cdk8s';
import type { Construct } from 'constructs';
import { hookOf } from '../analysis/objects';
import { Check, tidy } from '../core';
import { changeLate, notPruned } from '../core/manifest';
import type { ResolvedHealth } from '../pod';
import { JobWorkload, ProgramPodProps, RepeatProps, RunProps } from '../workload';
import { resolveJobPolicy } from './job-policy';
import { Program, ProgramRole } from './program';
import type { JobProps } from './run-once-props';

/** `JobProps` with all defaults applied. */
export interface ResolvedJob {
  readonly program: Program;
  readonly run: RunProps;
}

/** The defaults that depend on the construct. */
interface JobRole extends Pick<ProgramRole, 'isOneOff' | 'keepsTemplate'> {
  readonly deadline?: Duration;
}

/** The settings that depend on the construct. */
interface JobOptions {
  /** The settings of the CronJob. Without them, the app runs once. */
  readonly repeat?: RepeatProps;
  /** Modifies the pods before the Job is created. */
  readonly adapt?: (pods: ProgramPodProps) => ProgramPodProps;
  /** Completes the patched CronJob, or the Job when it has its name. */
  readonly afterPatches?: (manifest: any) => any;
}

/** For the suffixes of `<name>-binding-<target>`, of `<name>-<digest>`, and of the Jobs of a CronJob. */
const RESERVED_FOR_DERIVED_NAMES = 11;
/** The default `deadline` of all jobs but migrations. */
export const DEADLINE = Duration.hours(1);
/** The exit code of a Job reports its result, and linters require no probes for it. */
const NO_PROBES: ResolvedHealth = { startSeconds: 0, exemptions: [] };

/** Checks the props that all jobs have, and reports the errors of independent props together. */
export function resolveJob(scope: Construct, id: string, props: JobProps, role: JobRole = {}): ResolvedJob {
  const check = new Check(scope);
  const program = new Program(scope, id, props, {
    component: 'job', reserved: RESERVED_FOR_DERIVED_NAMES, preStopSleep: Duration.seconds(0), sharesFolders: true,
    ...role,
  });
  const { deadline = role.deadline, retries = 0, keepFor } = props;
  const [, deadlineSeconds, keepForSeconds, policy] = check.all(
    () => program.validate(),
    () => deadline === undefined ? undefined : check.secondsFrom('deadline', deadline, 1),
    () => keepFor && check.seconds('keepFor', keepFor),
    () => resolveJobPolicy(check, { ...props, retries }, program),
    () => check.integer('retries', retries, 0),
  );
  return { program, run: { deadlineSeconds, retries, keepForSeconds, policy } };
}

/** Creates the Job or the CronJob, with all objects that belong to it. */
export function createJob(scope: Construct, { program, run }: ResolvedJob, { adapt = (pods) => pods, ...cron }: JobOptions = {}): JobWorkload {
  const pods = adapt(program.workload([], NO_PROBES));
  const workload = new JobWorkload(scope, 'Workload', { ...pods, run, keepsTemplate: program.keepsTemplate, ...cron });
  program.addTo(workload);
  if (cron.repeat === undefined) {
    changeLate(workload.job, excludeFromPruning);
  }
  return workload;
}

/** A rollback would recreate a pruned Job, which would run again. It runs no hooks. */
function excludeFromPruning(job: any): void {
  if (job.metadata && !hookOf(job)) {
    job.metadata = tidy({ ...job.metadata, annotations: notPruned({ ...job.metadata.annotations }) }, true);
  }
}

/** The tools that recreate a deleted object, by the names of their orderings. */
const RECONCILERS = new Map([['argoCd', 'Argo CD\'s self-heal'], ['flux', 'Flux']]);

/** Warns of `keepFor` of a Job if an `Ordering` shows that a tool applies the manifests continuously. */
export function warnOfKeepFor(check: Check, { keepFor }: JobProps, ordering?: { readonly _displayName: string }): void {
  const tool = ordering && RECONCILERS.get(ordering._displayName);
  if (keepFor !== undefined && tool !== undefined) {
    check.warn('job-runs-again', `keepFor deletes the Job, and each time ${tool} runs it again: leave it out`);
  }
}
