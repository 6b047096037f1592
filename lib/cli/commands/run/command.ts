import { isatty } from 'tty';
import { mainContainerOf } from '../../progress/diagnosis';
import {
  NAMESPACE_OPTIONS, Process, Session, Source, StartError, Task, checkMemory, logSeconds, openSession,
} from '../../cluster';
import { Interruption, untilInterrupted } from '../../system';
import { Command, ExitCode, InputError, Invocation, allowOption, secondsOf, stopAt } from '../../terminal';
import { Attachment } from './attachment';
import { afterAttach, lacksShell } from './launcher';
import { Plan } from './plan';

/** With the exit codes that shells give a process that they end. */
const SIGNALS = new Map([['SIGHUP', 129], ['SIGINT', 130], ['SIGTERM', 143]]);
/** The exit code of a shell that doesn't find a program. */
const NOT_FOUND = 127;
const ENTRY_POINT_HINT = 'your command replaces the image\'s entry point. If that sets PATH, put it first: '
  + 'for an image of a buildpack, begin your command with /cnb/lifecycle/launcher';

/** `cdk8s-patterns run`. */
export const command: Command = {
  usage: ['NAME [options] -- COMMAND [ARGUMENTS...]', 'JOB'],
  details: 'It starts a new pod with the image, user, variables, files and connections of an app or a job, which gets\n'
    + 'no requests, and which no release ends. It runs once, and ends with the exit code of your command.\n'
    + 'Without a command, a scheduled job runs its own.',
  options: {
    detach: { short: 'd', description: 'Leaves the command running, and prints the name of its Job' },
    memory: { value: 'SIZE', description: 'The memory of the pod, such as 2Gi, instead of the app\'s' },
    timeout: { value: 'TIME', default: '24h', description: 'The time after which Kubernetes stops the command' },
    allow: allowOption(['concurrent-run']),
    ...NAMESPACE_OPTIONS,
  },
  ownArguments: 1,
  returnsCode: true,
  async run(invocation) {
    const { args: [name, ...words], options: { detach, memory }, warn } = invocation;
    if (name === undefined) {
      throw new InputError('run needs NAME and a command: use it as in run web -- bin/rails console');
    }
    checkMemory(memory);
    const seconds = secondsOf(invocation.options, 'timeout');
    const session = await openSession(invocation, { writes: true });
    const plan = await Plan.read(session, name, warn);
    if (words.length === 0) {
      checkOwnCommand(plan.source, invocation);
    }
    if (plan.source.remark !== undefined) {
      warn(plan.source.remark);
    }
    // a job runs without a terminal
    const input = detach ? 'none' : words.length === 0 ? 'pipe' : isatty(0) && isatty(1) ? 'terminal' : 'pipe';
    // it reports a signal itself
    return untilInterrupted({ warn: () => {} }, ({ signal }) =>
      new Run(invocation, session, plan, seconds, signal).untilSignal({ command: words, input, memory }));
  },
};

function checkOwnCommand({ name, workload }: Source, invocation: Invocation): void {
  if (workload.kind !== 'CronJob') {
    throw new InputError(`${name} is no scheduled job, so run needs a command: `
      + `use it as in run ${name} -- bin/rails console`);
  }
  if (workload.status?.active?.length > 0 && workload.spec.concurrencyPolicy !== 'Allow') {
    const message = `a scheduled run of ${name} hasn't ended yet, so both may do the same work: wait for its end`;
    stopAt(invocation, [{ id: 'concurrent-run', message }]);
  }
}

/** One call of the command. Its task is deleted at the end, unless it is to continue without this process. */
class Run {
  private task?: Task;
  private continues = false;

  constructor(
    private readonly invocation: Invocation,
    private readonly session: Session,
    private readonly plan: Plan,
    private readonly seconds: number,
    private readonly signal: AbortSignal,
  ) {}

  /** Ctrl-C and SIGTERM stop the task. SIGHUP is a lost terminal, which doesn't. */
  public async untilSignal(given: Process): Promise<number> {
    try {
      return await (given.input === 'none' ? this.detached(given) : this.attached(given));
    } catch (error) {
      if (!this.signal.aborted) {
        throw error;
      }
      const { signal }: Interruption = this.signal.reason;
      this.continues &&= signal === 'SIGHUP';
      this.invocation.warn(`${signal}: ${this.task!.name} ${this.continues ? 'continues' : 'is being stopped'}`);
      return SIGNALS.get(signal)!;
    } finally {
      if (this.continues) {
        this.task!.advice.forEach((line) => this.invocation.warn(line));
      } else {
        await this.task?.remove();
      }
    }
  }

  private async detached(given: Process): Promise<number> {
    const { print, warn, options } = this.invocation;
    await this.start(given);
    this.continues = true;
    const kept = logSeconds(this.seconds) === this.seconds ? options.timeout : '24h';
    warn(`it has started. After its end, its log remains for ${kept}, and then all of it is deleted`);
    print(this.task!.name);
    return ExitCode.OK;
  }

  private async attached(given: Process): Promise<number> {
    const { warn } = this.invocation;
    const waits = await this.startForClient(given);
    this.continues = true;
    const { code, message, isDetached = false } =
      await new Attachment(this.session, this.task!, this.signal).run(given.input, waits);
    this.continues = isDetached;
    if (message !== undefined) {
      warn(`error: ${message}`);
    }
    if (code === NOT_FOUND && given.command.length > 0) {
      warn(ENTRY_POINT_HINT);
    }
    return code;
  }

  /** Returns whether the command waits for its client. A shell can't start an entry point that only the image knows. */
  private async startForClient(given: Process): Promise<boolean> {
    if (given.command.length > 0 || mainContainerOf(this.plan.source.version)!.command !== undefined) {
      try {
        await this.start(afterAttach(given));
        return true;
      } catch (error) {
        if (!(error instanceof StartError && lacksShell(error.message))) {
          throw error;
        }
        this.invocation.warn('the image has no /bin/sh, so the output comes from the log, which mixes both streams');
        await this.task!.remove();
      }
    }
    await this.start(given);
    return false;
  }

  private start(given: Process): Promise<void> {
    const { warn, options } = this.invocation;
    const { job, policies } = this.plan.objectsFor(given, this.seconds);
    const { image } = job.spec.template.spec.containers[0];
    this.task = new Task(this.session, job, policies, warn);
    warn(`starting ${this.task.name} in ${this.session.namespace} with ${image}, for at most ${options.timeout}`);
    return this.task.start(this.signal).catch((error) => {
      if (/executable file not found/.test(error.message) && given.command.length > 0) {
        warn(ENTRY_POINT_HINT);
      }
      throw error;
    });
  }
}
