import { createInterface } from 'readline';
import { Readable } from 'stream';
import { isatty } from 'tty';
import type { PodLogOptions, Session } from '../../cluster';
import { InputError, Invocation, forTerminal } from '../../terminal';
import type { LogSource } from './sources';

/** Tabs and colours, which can't steer a terminal. */
// eslint-disable-next-line no-control-regex
const HARMLESS = /(\t|\u001b\[[\d;]*m)/;

/** The options that select the first line. */
export type Limits = Pick<PodLogOptions, 'sinceSeconds' | 'tailLines'>;

/** Prints logs with the names of their pods. A log that it reads again continues after the last line. */
export class LogReader {
  /** The time of the last line of each log, as the kubelet writes it: with nine decimals, so that it sorts. */
  private readonly positions = new Map<string, string>();
  private readonly controller = new AbortController();

  constructor(private readonly session: Session, private readonly invocation: Invocation) {}

  /** Returns whether the log could be read. */
  public async print(source: LogSource, limits: Limits, follow: boolean): Promise<boolean> {
    const { label, failure } = source;
    try {
      await this.printLines(source, limits, follow);
    } catch (error) {
      if (!(error instanceof InputError)) {
        throw error;
      }
      // a release has deleted the pod since it was listed
      if (!error.message.includes('(NotFound)') && !this.controller.signal.aborted) {
        this.invocation.warn(`${label}: ${error.message}`);
        return false;
      }
    }
    if (failure !== undefined) {
      this.invocation.warn(`${label}: this run has failed with ${failure}`);
    }
    return true;
  }

  public stop(): void {
    this.controller.abort();
  }

  private async printLines(source: LogSource, limits: Limits, follow: boolean): Promise<void> {
    const [{ id, pod, container, label, previous }, { print, options }] = [source, this.invocation];
    const [{ cluster, namespace }, after] = [this.session, this.positions.get(id)];
    const start = after === undefined ? limits : { sinceTime: after };
    const log = cluster.logStream(namespace, pod, { container, previous, follow, timestamps: true, ...start },
      AbortSignal.any([this.controller.signal]));
    const escaped = isatty(1) ? forScreen : (line: string): string => line;
    for await (const line of createInterface({ input: Readable.from(log), crlfDelay: Infinity })) {
      // a line has no time if it follows a carriage return
      const [, time, message = line] = /^(\d{4}-[\dT:.-]+(?:Z|[+-][\d:]+)) (.*)$/s.exec(line) ?? [];
      if (time === undefined || after === undefined || time > after) {
        print(`[${label}] ${escaped(options.timestamps ? line : message)}`);
      }
      if (time !== undefined) {
        this.positions.set(id, time);
      }
    }
  }
}

function forScreen(line: string): string {
  return line.split(HARMLESS).map((part, index) => index % 2 === 0 ? forTerminal(part) : part).join('');
}
