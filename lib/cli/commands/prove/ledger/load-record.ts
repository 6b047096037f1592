import { History, LoadFacts } from './history';
import { Window, Windows } from './windows';

interface Counters {
  acked: number;
  errors: number;
  longestGapMs: number;
  /** When the longest gap ended, in milliseconds. */
  resumed?: number;
}

/** A time window of a load. */
export type WriteWindow = Window & Counters;

/** The report of a load. */
export interface WriteReport {
  readonly acked: number;
  readonly errors: number;
  readonly silentMs: number;
  readonly windows: WriteWindow[];
  readonly messages: Record<string, number>;
}

const MAX_MESSAGE_LENGTH = 120;

/** The statistics of a load: the result of each write, the longest pause in each window, and the errors by message. */
export class LoadRecord {
  public readonly history: History;

  private readonly windows: Windows<Counters>;
  private readonly messages = new Map<string, number>();

  /** `now` is the clock of the pod that writes. */
  public constructor(load: LoadFacts, private readonly now = () => Date.now()) {
    this.history = new History(load, now);
    this.windows = new Windows<Counters>(() => ({ acked: 0, errors: 0, longestGapMs: 0 }), now);
    this.windows.current.steady = true; // until the first fault
  }

  public acknowledged(number: number): void {
    const window = this.windows.current;
    if (this.openGapMs() > window.longestGapMs) {
      [window.longestGapMs, window.resumed] = [this.openGapMs(), this.now()];
    }
    window.acked += 1;
    this.history.acked(number);
  }

  public failed(error: { message: string; errors?: Error[] }): void {
    this.windows.current.errors += 1;
    const message = (error.errors ?? [error]).map((one) => one.message).join('; ').slice(0, MAX_MESSAGE_LENGTH);
    this.messages.set(message, (this.messages.get(message) ?? 0) + 1);
  }

  public mark(label: string, steady: boolean): void {
    const { windows } = this;
    // a pause that lasts until the mark belongs to the window that ends
    windows.current.longestGapMs = Math.max(windows.current.longestGapMs, this.openGapMs());
    windows.mark(label);
    windows.current.steady = steady;
  }

  public report(): WriteReport {
    const { windows: { all, current }, history } = this;
    return {
      acked: history.total,
      errors: all.reduce((sum, { errors }) => sum + errors, 0),
      silentMs: this.now() - history.lastAck,
      windows: all.map((window) => ({ ...window, longestGapMs: Math.max(window.longestGapMs, window === current ? this.openGapMs() : 0) })),
      messages: Object.fromEntries(this.messages),
    };
  }

  public text(): string {
    return this.history.text(this.windows.all);
  }

  /** The time since the last acknowledgement, within the current window. */
  private openGapMs(): number {
    return this.now() - Math.max(this.history.lastAck, this.windows.current.since);
  }
}
