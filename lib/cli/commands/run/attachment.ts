import type { ChildProcess } from 'child_process';
import { conditionOf } from '../../progress/diagnosis';
import type { Process, Session, Task } from '../../cluster';
import { Waiting, exitOf } from '../../system';
import { ExitCode } from '../../terminal';
import { END_LINE } from './launcher';

/** The time in which the kubelet reports the end of a container, also on a busy node. */
const REPORT_SECONDS = 30;
const POLL_MS = 200;
/** kubectl's line if the command has ended before its input. */
const UNREAD_INPUT = /^E\d{4} .*"Copying stdin failed".*\n/m;

/** How an attachment has ended. */
export interface Outcome {
  readonly code: number;
  readonly message?: string;
  /** Whether the task may still run, or has output that only its log has. */
  readonly isDetached?: boolean;
}

/** Connects the streams of this process to those of a task. */
export class Attachment {
  private readonly scope: string[];

  constructor(private readonly session: Session, private readonly task: Task, private readonly signal: AbortSignal) {
    this.scope = [task.pod, `--namespace=${session.namespace}`, `--container=${task.container}`];
  }

  /** `waits`: whether the command starts only now. Otherwise its output so far is in its log. */
  public async run(input: Process['input'], waits: boolean): Promise<Outcome> {
    const isWhole = await (input === 'terminal' ? this.onTerminal(waits) : waits ? this.onPipes() : this.fromLog());
    this.signal.throwIfAborted();
    const ended = await new Waiting(POLL_MS, this.signal)
      .until('its end', isWhole ? REPORT_SECONDS : 0, () => this.outcome()).catch(() => undefined);
    this.signal.throwIfAborted();
    if (ended !== undefined && (isWhole || ended.message !== undefined)) {
      return ended;
    }
    const state = ended ? `it has ended with the exit code ${ended.code}` : 'it continues';
    const cut = input === 'pipe' && !process.stdin.readableEnded ? ' Its standard input has ended early.' : '';
    const message = `the connection to ${this.task.name} has ended, so its output may be incomplete here, `
      + `and ${state}.${cut}`;
    return { code: ExitCode.ERROR, message, isDetached: true };
  }

  private async onTerminal(waits: boolean): Promise<boolean> {
    const { kubectl } = this.session;
    if (!waits) {
      const hasEnded = await this.outcome() !== undefined;
      const isPrinted = await this.succeeds(kubectl.start(['logs', ...this.scope], 'inherit'));
      if (hasEnded) {
        return isPrinted;
      }
    }
    // without --quiet, kubectl offers at the end to attach to the deleted pod
    this.session.warn('if you see no prompt, press Enter');
    return this.succeeds(kubectl.start(['attach', ...this.scope, '--stdin', '--tty', '--quiet'], 'inherit'));
  }

  private onPipes(): Promise<boolean> {
    return this.withInput('inherit', '\n', (child) => {
      child.stderr!.on('data', (chunk: Buffer) => {
        const text = chunk.toString('latin1');
        process.stderr.write(text.replace(END_LINE, '').replace(UNREAD_INPUT, ''), 'latin1');
        if (text.includes(END_LINE) && child.stdin!.writable) {
          process.stdin.unpipe();
          // more than a minute after its last write, kubectl fails to pass on the end of the input
          child.stdin!.end('\n');
        }
      });
      return this.succeeds(child);
    });
  }

  private fromLog(): Promise<boolean> {
    return this.withInput('ignore', '', () =>
      this.succeeds(this.session.kubectl.start(['logs', ...this.scope, '--follow'], ['ignore', 'inherit', 'inherit'])));
  }

  private async withInput(
    output: 'inherit' | 'ignore', first: string, wait: (child: ChildProcess) => Promise<boolean>,
  ): Promise<boolean> {
    const errors = output === 'inherit' ? 'pipe' : output;
    const child = this.session.kubectl.start(['attach', ...this.scope, '--stdin', '--quiet'], ['pipe', output, errors]);
    // a command may exit before it has read its input
    child.stdin!.on('error', () => {}).write(first);
    process.stdin.pipe(child.stdin!);
    try {
      return await wait(child);
    } finally {
      child.kill();
      process.stdin.destroy();
    }
  }

  private async succeeds(child: ChildProcess): Promise<boolean> {
    const stop = (): boolean => child.kill();
    this.signal.addEventListener('abort', stop);
    const code = await exitOf(child);
    this.signal.removeEventListener('abort', stop);
    return code === 0;
  }

  /** Returns nothing while the command runs. A command that was stopped has failed, also if it has exited with 0. */
  private async outcome(): Promise<Outcome | undefined> {
    const { task } = this;
    const pod = await task.read();
    const ended = pod && task.terminationIn(pod);
    if (pod !== undefined && ended === undefined) {
      return undefined;
    }
    const code = ended?.exitCode || ExitCode.ERROR;
    if (pod === undefined || pod.metadata.deletionTimestamp || pod.status.reason) {
      const disruption = pod?.status.message ?? (pod && conditionOf(pod, 'DisruptionTarget')?.message);
      const cause = await task.hasTimedOut()
        ? 'it has reached its --timeout' : disruption ?? 'its pod was deleted or evicted';
      return { code, message: `${task.name} was stopped, and isn't repeated: ${cause}` };
    }
    if (ended!.reason === 'OOMKilled') {
      const limit = pod.spec.containers[0].resources?.limits?.memory ?? 'its node';
      return { code, message: `${task.name} has run out of the memory of ${limit}: raise it with --memory` };
    }
    return { code: ended!.exitCode };
  }
}
