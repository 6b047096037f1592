import { allowanceProblem } from '../../analysis/updates';
import { Command, InputError, Invocation, secondsOf } from '../terminal';

/** The values of `--allow` beside the rules of `diff`. */
export const RELEASE_HARMS = [
  'older-checkout', 'rolled-back-version', 'several-stages', 'other-namespace', 'other-secret-values',
];

/** The options of `deploy` and `rollback`. */
export const RELEASE_OPTIONS: Command['options'] = {
  'dry-run': { description: 'Shows the plan, lets the API server check it, and changes nothing' },
  'verbose': { short: 'v', description: 'Lists the changed fields in the plan, and the objects of a first one' },
  'yes': { short: 'y', description: 'Prunes objects without data and without a prompt, as it does without a terminal' },
  'allow': {
    value: 'RULE[:KIND/NAME]',
    multiple: true,
    description: 'Accepts what has stopped the command, for all objects or for one',
  },
  'timeout': {
    value: 'TIME', default: '1h', description: 'The longest wait for each of the lock, the rollout and the rollback',
  },
  'probe-timeout': { value: 'TIME', description: 'Fails an update by its probes before the progress deadline' },
  'no-rollback': { description: 'Leaves a failed rollout as it is' },
  'take-over': { description: 'Takes objects from another chart, or lets another repository remove objects' },
  'server-side': { description: 'Applies server-side' },
  'force-conflicts': { description: 'With --server-side, takes fields from other field managers' },
  'no-logs': { description: 'Reads and shows no logs of containers' },
};

/** The values of RELEASE_OPTIONS, and of `--namespace`. */
export interface ReleaseOptions {
  readonly allow: string[];
  readonly dryRun: boolean;
  readonly forceConflicts: boolean;
  readonly namespace?: string;
  readonly probeSeconds?: number;
  readonly rollsBack: boolean;
  readonly serverSide: boolean;
  readonly takeOver: boolean;
  /** As the user has typed it. */
  readonly timeout: string;
  readonly timeoutSeconds: number;
  readonly verbose: boolean;
  readonly withLogs: boolean;
  readonly yes: boolean;
}

/** Throws if one of them is invalid. */
export function releaseOptionsOf({ options }: Invocation): ReleaseOptions {
  const allow: string[] = options.allow;
  const problem = allow.filter((id) => !RELEASE_HARMS.includes(id)).map(allowanceProblem).find(Boolean);
  if (problem) {
    throw new InputError(`--allow ${problem}`);
  }
  const isSet = (name: string): boolean => options[name] === true;
  if (isSet('force-conflicts') && !isSet('server-side')) {
    throw new InputError('--force-conflicts has no effect without --server-side: leave it out');
  }
  return {
    allow,
    dryRun: isSet('dry-run'),
    forceConflicts: isSet('force-conflicts'),
    namespace: options.namespace,
    probeSeconds: options['probe-timeout'] === undefined ? undefined : secondsOf(options, 'probe-timeout'),
    rollsBack: !isSet('no-rollback'),
    serverSide: isSet('server-side'),
    takeOver: isSet('take-over'),
    timeout: options.timeout,
    timeoutSeconds: secondsOf(options, 'timeout'),
    verbose: isSet('verbose'),
    withLogs: !isSet('no-logs'),
    yes: isSet('yes'),
  };
}
