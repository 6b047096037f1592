import { NAMESPACE_OPTIONS, openSession } from '../../cluster';
import { Command, ExitCode, InputError, Invocation, secondsOf } from '../../terminal';
import { Follower } from './follower';
import { Listing, listingOf } from './listing';
import { Limits, LogReader } from './log-reader';

/** `cdk8s-patterns logs`. */
export const command: Command = {
  usage: ['NAME'],
  details: 'It prints the logs of all pods of an app, or of the last run of a job or a migration. For a container\n'
    + 'that has crashed, it also prints the run that crashed.',
  options: {
    follow: { short: 'f', description: 'Continues with new lines, also of the next release or run' },
    since: { value: 'TIME', description: 'Only lines that are newer than this, such as 10m' },
    tail: { value: 'LINES', description: 'Only the last lines of each container' },
    timestamps: { description: 'Adds the time to each line' },
    ...NAMESPACE_OPTIONS,
  },
  async run(invocation) {
    const limits = limitsOf(invocation);
    const session = await openSession(invocation, { builtInOnly: true });
    const reader = new LogReader(session, invocation);
    const list = (): Promise<Listing> => listingOf(invocation.args[0], session);
    const listing = await list();
    listing.remarks.forEach((remark) => invocation.warn(remark));
    if (invocation.options.follow) {
      await new Follower(reader, list, invocation.warn).follow(listing, limits);
      return ExitCode.OK;
    }
    const results: boolean[] = [];
    for (const source of listing.sources) {
      results.push(await reader.print(source, limits, false));
    }
    return results.includes(false) ? ExitCode.ERROR : results.length === 0 ? ExitCode.FAILED : ExitCode.OK;
  },
};

function limitsOf({ args, options }: Invocation): Limits {
  if (args.length > 1) {
    throw new InputError(`logs takes one NAME, got ${args.join(' and ')}: run it for each`);
  }
  if (options.tail !== undefined && !/^\d+$/.test(options.tail)) {
    throw new InputError(`--tail must be a number of lines, got '${options.tail}': use one such as 100`);
  }
  return {
    sinceSeconds: options.since === undefined ? undefined : secondsOf(options, 'since', Infinity),
    tailLines: options.tail === undefined ? undefined : Number(options.tail),
  };
}
