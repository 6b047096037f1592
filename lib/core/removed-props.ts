import type { STRUCTS } from './structs';

/** The way out for each prop. */
type Solutions = { readonly [prop: string]: string | undefined };

const OF_PROGRAM: Solutions = { pull: 'use imagePull' };
const OF_JOB: Solutions = {
  ...OF_PROGRAM,
  runtimeDefaults: 'leave it out. If it is false in a OneOffJob that has finished, remove that job, or it runs again',
  rerunOnUpgrade: 'leave it out',
};
const OF_PODS: Solutions = { imagePullPolicy: 'use imagePull.policy', partOf: 'use metadata.partOf' };
const OF_CLUSTER: Solutions = {
  ...OF_PODS,
  hostSpread: 'use scheduling.hostSpread',
  zones: 'use scheduling.zones',
  architecture: 'use scheduling.architecture',
};

/**
 * The props of the last release that are gone. A subclass may pass props of its own, among which these would be
 * ignored. Empty this table after each release.
 */
export const REMOVED_PROPS: { readonly [struct in keyof typeof STRUCTS]?: Solutions } = {
  PatternDefaultsProps: {
    ...OF_PROGRAM,
    edition: 'leave it out, its values are the defaults',
    namespaceAdmin: 'leave it out, the role admin is always enough',
  },
  StatelessWebAppProps: {
    ...OF_PROGRAM,
    ...OF_PODS,
    user: 'use security.user',
    preStopSleep: 'use lifecycle.preStopSleep',
    drain: 'use lifecycle.shutdownTimeout',
    terminationGrace: 'use lifecycle.terminationGrace',
    startup: 'use health: Health.of({ startup })',
    readiness: 'use health: Health.of({ readiness })',
    liveness: 'use health: Health.of({ liveness })',
    progressDeadline: 'use rollout: Rollout.rolling({ progressDeadline })',
  },
  StaticSiteProps: OF_PROGRAM,
  StatefulAppProps: OF_PROGRAM,
  WorkerProps: OF_PROGRAM,
  RunOnceProps: OF_JOB,
  BootstrapJobProps: OF_JOB,
  ScheduledJobProps: { ...OF_JOB, overlap: 'use concurrencyPolicy', suspended: 'use suspend' },
  MigrationProps: { ...OF_JOB, singleAttempt: 'leave it out, and also retries, which now repeats the command' },
  ReplicatedDatabaseProps: OF_CLUSTER,
  CloudNativePgDatabaseProps: OF_CLUSTER,
  KeyValueStoreProps: OF_CLUSTER,
  MessageBrokerProps: OF_CLUSTER,
  ReplicatedWorkloadProps: OF_CLUSTER,
};
