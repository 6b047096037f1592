import type { ChildProcess } from 'child_process';
import { createInterface } from 'readline';
import { text } from 'stream/consumers';
import { isatty } from 'tty';
import type { Session } from '../../cluster';
import { exitOf } from '../../system';
import { Invocation, forTerminal } from '../../terminal';
import type { LogSource } from './sources';

/** Tabs and colours, which can't steer a terminal. */
// eslint-disable-next-line no-control-regex
const HARMLESS = /(\t|\u001b\[[\d;]*m)/;

/** Prints logs with the names of their pods. A log that it reads again continues after the last line. */
export class LogReader {
  /** The time of the last line of each log, as the kubelet writes it: with nine decimals, so that it sorts. */
  private readonly positions = new Map<string, string>();
  private readonly children = new Set<ChildProcess>();

  constructor(private readonly session: Session, private readonly invocation: Invocation) {}

  /** Returns whether kubectl has succeeded. `limits`: its options that select the first line. */
  public async print(source: LogSource, limits: string[], follow: boolean): Promise<boolean> {
    const { id, pod, container, label, previous, failure } = source;
    const { print, warn, options } = this.invocation;
    const after = this.positions.get(id);
    const child = this.session.kubectl.start([
      'logs', pod, `--namespace=${this.session.namespace}`, `--container=${container}`, '--timestamps',
      `--previous=${previous}`, `--follow=${follow}`, ...after === undefined ? limits : [`--since-time=${after}`],
    ], ['ignore', 'pipe', 'pipe']);
    this.children.add(child);
    const escaped = isatty(1) ? forScreen : (line: string): string => line;
    createInterface({ input: child.stdout!, crlfDelay: Infinity }).on('line', (line) => {
      // a line has no time if it follows a carriage return
      const [, time, message = line] = /^(\d{4}-[\dT:.-]+(?:Z|[+-][\d:]+)) (.*)$/s.exec(line) ?? [];
      if (time === undefined || after === undefined || time > after) {
        print(`[${label}] ${escaped(options.timestamps ? line : message)}`);
      }
      if (time !== undefined) {
        this.positions.set(id, time);
      }
    });
    const [code, errors] = await Promise.all([exitOf(child), text(child.stderr!)]);
    this.children.delete(child);
    // a release has deleted the pod since it was listed
    const isGone = errors.includes('(NotFound)');
    if (code > 0 && !isGone) {
      warn(`${label}: ${errors.trim()}`);
    } else if (failure !== undefined) {
      warn(`${label}: this run has failed with ${failure}`);
    }
    return code === 0 || isGone;
  }

  public stop(): void {
    this.children.forEach((child) => child.kill());
  }
}

function forScreen(line: string): string {
  return line.split(HARMLESS).map((part, index) => index % 2 === 0 ? forTerminal(part) : part).join('');
}
