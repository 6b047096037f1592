/** A named time window, in milliseconds since the epoch. */
export interface Window {
  readonly label: string;
  readonly since: number;
  until?: number;
  /** Whether the load runs without a fault. */
  steady?: boolean;
}

/** Consecutive time windows, each with its own counters. */
export class Windows<Counters> {
  public readonly all: (Window & Counters)[] = [];

  public constructor(private readonly empty: () => Counters, private readonly now = () => Date.now()) {
    this.mark('start');
  }

  public get current(): Window & Counters {
    return this.all[this.all.length - 1];
  }

  /** Ends the current window, and starts the next. */
  public mark(label: string): void {
    const now = this.now();
    if (this.all.length > 0) {
      this.current.until = now;
    }
    this.all.push({ label, since: now, ...this.empty() });
  }
}
