import type { Window } from './windows';

/** The description of a load. */
export interface LoadFacts {
  readonly load: string;
  /** The id of the first row. */
  readonly first: string;
  readonly perSecond: number;
}

/** States of a row: never sent, sent with an unknown result (possibly committed), acknowledged, rejected. */
const [UNSENT, UNKNOWN, ACKED, REFUSED] = ['u', 'p', 'a', 'r'].map((letter) => letter.charCodeAt(0));
/** Minimum pause between two acknowledged rows that is recorded. */
const SILENCE_MS = 200;

/** The result of each write of a load, in a compact format that `checkHistory` reads: one JSON object per line. */
export class History {
  /** The number of rows. */
  public count = 0;
  /** The number of acknowledged rows. */
  public total = 0;
  public lastAck: number;

  private readonly began: number;
  private letters = Buffer.alloc(2 ** 16, UNSENT);
  private readonly ackedPerSecond: number[] = [];
  private readonly silences: [number, number][] = [];
  private readonly readings: object[] = [];

  public constructor(private readonly load: LoadFacts, private readonly now: () => number) {
    this.began = this.lastAck = now();
  }

  /** Returns the number of the next row, whose state is "never sent". */
  public next(): number {
    if (this.count === this.letters.length) {
      this.letters = Buffer.concat([this.letters, Buffer.alloc(this.letters.length, UNSENT)]);
    }
    return this.count++;
  }

  /** The result is unknown until there is a response. */
  public sent(number: number): void {
    this.letters[number] = UNKNOWN;
  }

  public rejected(number: number): void {
    this.letters[number] = REFUSED;
  }

  public acked(number: number): void {
    const now = this.now();
    this.letters[number] = ACKED;
    this.total += 1;
    if (now - this.lastAck >= SILENCE_MS) {
      this.silences.push([this.lastAck, now]);
    }
    this.lastAck = now;
    const second = Math.floor((now - this.began) / 1000);
    while (this.ackedPerSecond.length <= second) {
      this.ackedPerSecond.push(0);
    }
    this.ackedPerSecond[second] += 1;
  }

  public snapshot(): string {
    return runs(this.letters.subarray(0, this.count));
  }

  /** Records a read: the states when it began, the rows that it found, and for queues the number of duplicates and reordered messages. */
  public read(before: string, there: Uint8Array, found?: object): void {
    this.readings.push({ read: this.now(), before, there: ranges(there), ...found });
  }

  public text(windows: Window[]): string {
    const { load, began, ackedPerSecond, silences } = this;
    const end = { ended: this.now(), outcomes: this.snapshot(), ackedPerSecond, silences };
    return [{ ...load, began }, ...windows.map(({ label, since, until, steady }) => ({ window: label, since, until, steady })), ...this.readings, end]
      .map((fact) => `${JSON.stringify(fact)}\n`).join('');
  }
}

/** Run-length encoding of the states: "a1200 p3 a40". */
function runs(letters: Uint8Array): string {
  const text = [];
  for (let from = 0; from < letters.length;) {
    let to = from;
    while (to < letters.length && letters[to] === letters[from]) to += 1;
    text.push(String.fromCharCode(letters[from]) + (to - from));
    from = to;
  }
  return text.join(' ');
}

/** The indexes with the value 1 as ranges: "0-1199 1203". */
function ranges(set: Uint8Array): string {
  const text = [];
  for (let from = set.indexOf(1); from >= 0;) {
    let to = from;
    while (set[to + 1] === 1) to += 1;
    text.push(from === to ? String(from) : `${from}-${to}`);
    from = set.indexOf(1, to + 1);
  }
  return text.join(' ');
}
