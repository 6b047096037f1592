import { Harm, Invocation, stopAt } from '../../terminal';

const MESSAGES = {
  'destructive-script': (place: string, detail: string) =>
    `the script can delete or overwrite data of ${place}, first with ${detail}: check that it is meant for this one`,
  'unproven-input': (place: string) => 'the input doesn\'t end with the last line of a dump program, so it may be '
    + `cut short, and --replace drops all tables of ${place}: load a whole dump`,
  'emptied-tables': (place: string, detail: string) =>
    `the input has no rows for tables that have some in ${place}, such as ${detail}: check that it is the right file`,
  'left-out-rows': (_: string, detail: string) =>
    `the input has rows of ${detail}, to which the owner can't write: dump without them, and add them in shell`,
  'changed-values': (_: string, detail: string) =>
    `MySQL would store other values than the input has, ${detail}: correct them, or the types of their columns`,
  'repeated-load': (place: string, detail: string) => `a load of this same input didn't end properly at ${detail}, `
    + `and ${place} may have all of it or a part: look at the data, and load only what is missing`,
};

/** The id of a harm that a load can do. */
export type LoadHarm = keyof typeof MESSAGES;
export const LOAD_HARMS = Object.keys(MESSAGES) as LoadHarm[];

/** The start of the line with which a program in the pod reports a harm. Its id, a colon and a detail follow. */
export const HARM_LINE = 'cdk8s-patterns: harm ';

/** The database that a load goes into. */
export interface LoadTarget {
  /** Its name in messages. */
  readonly place: string;
  readonly hasTables: boolean;
  /** Whether its data is there to be thrown away, as in development. */
  readonly isDisposable: boolean;
}

/** Decides which of the things that a load finds in its input stop it. */
export class LoadGuard {
  private last?: Harm;
  private readonly pending: Set<LoadHarm>;

  constructor(private readonly invocation: Pick<Invocation, 'options' | 'warn'>, private readonly target: LoadTarget) {
    const [hasData, { replace }] = [target.hasTables && !target.isDisposable, invocation.options];
    const applies: Record<LoadHarm, boolean> = {
      'destructive-script': hasData && !replace,
      'unproven-input': hasData && replace === true,
      'emptied-tables': hasData && replace === true,
      'left-out-rows': !target.isDisposable,
      'changed-values': true,
      'repeated-load': true,
    };
    this.pending = new Set(LOAD_HARMS.filter((id) => applies[id]));
  }

  /** The harms at which a program in the pod must end without a change. */
  public get stopsAt(): LoadHarm[] {
    return [...this.pending].filter((id) => !this.invocation.options.allow?.includes(id));
  }

  /** Throws if the load must stop at this harm. */
  public found(id: LoadHarm, detail = ''): void {
    if (this.pending.delete(id)) {
      this.last = { id, message: MESSAGES[id](this.target.place, detail) };
      stopAt(this.invocation, [this.last]);
    }
  }

  /** Throws again if it has thrown while the input was being sent. */
  public rethrow(): void {
    if (this.last !== undefined && !this.invocation.options.allow?.includes(this.last.id)) {
      stopAt(this.invocation, [this.last]);
    }
  }

  /** Is like `found`, for a line that starts with `HARM_LINE`. */
  public reported(line: string): void {
    const [id, detail] = line.slice(HARM_LINE.length).split(/: (.*)/);
    this.found(id as LoadHarm, detail);
  }
}
