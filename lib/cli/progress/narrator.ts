import type { Diagnosis, Status } from './diagnosis';
import type { Terminal } from '../terminal';

/** With the interval of the check, no minute passes without a line. CI systems end a job that is silent for long. */
const SILENCE_MS = 45_000;
const CHECK_MS = 5000;
/** More than the lines of a log that a diagnosis can quote. */
const REMEMBERED_LINES = 2000;

/** The output of a command that waits. It is never silent for a minute, and remembers the evidence in it. */
export class Narrator implements Terminal {
  /** Runs a command's work with a narrator, and stops its timer afterwards. */
  public static async during<T>(terminal: Terminal, work: (narrator: Narrator) => Promise<T>): Promise<T> {
    const narrator = new Narrator(terminal);
    const timer = setInterval(() => narrator.breakSilence(), CHECK_MS).unref();
    return work(narrator).finally(() => clearInterval(timer));
  }

  /** What the command is waiting for. */
  public awaited = 'the API server';
  public readonly redraw: Terminal['redraw'];
  public readonly confirm: Terminal['confirm'];

  private readonly startedAt = Date.now();
  private spokeAt = Date.now();
  private isDrawn = false;
  private readonly shown = new Set<string>();

  public constructor(private readonly terminal: Terminal) {
    const { redraw, confirm } = terminal;
    this.redraw = redraw && ((lines) => {
      [this.isDrawn, this.spokeAt] = [lines.length > 0, Date.now()];
      redraw(lines);
    });
    this.confirm = confirm && ((question, signal) => {
      this.spokeAt = Infinity;
      return confirm(question, signal).finally(() => this.spokeAt = Date.now());
    });
  }

  public readonly print = (text: string): void => this.write(this.terminal.print, text);

  public readonly warn = (line: string): void => this.write(this.terminal.warn, line);

  /** The time since the start of the command, as the prefix of a line. */
  public get elapsed(): string {
    return `[${Math.round((Date.now() - this.startedAt) / 1000)}s]`;
  }

  /** Notes lines of a log or of Kubernetes that the output has. */
  public remember(lines: string[]): void {
    for (const line of lines) {
      this.shown.delete(line);
      this.shown.add(line);
    }
    [...this.shown].slice(0, -REMEMBERED_LINES).forEach((line) => this.shown.delete(line));
  }

  public hasShown(line: string): boolean {
    return this.shown.has(line);
  }

  /** Notes the evidence and the commands of diagnoses that the output has. */
  public rememberDetails(diagnoses: Diagnosis[]): void {
    this.remember(diagnoses.flatMap(({ evidence = [], commands = [] }) =>
      [...evidence, ...commands.map(({ command }) => command)]));
  }

  /** Returns a diagnosis without the evidence and the commands that the output has already. */
  public restOf(diagnosis: Diagnosis): Diagnosis {
    const evidence = diagnosis.evidence?.filter((line) => !this.hasShown(line));
    return { ...diagnosis, evidence, commands: diagnosis.commands?.filter(({ command }) => !this.hasShown(command)) };
  }

  /** Like `restOf`, for all diagnoses of a status. */
  public unshown(status: Status): Status {
    const constructs = status.constructs.map((construct) =>
      ({ ...construct, diagnoses: construct.diagnoses.map((one) => this.restOf(one)) }));
    return { ...status, constructs };
  }

  /** A line below the table would be erased with it. */
  private write(stream: (text: string) => void, text: string): void {
    if (this.isDrawn) {
      this.redraw!([]);
    }
    this.spokeAt = Date.now();
    stream(text);
  }

  private breakSilence(): void {
    if (Date.now() - this.spokeAt >= SILENCE_MS) {
      this.warn(`${this.elapsed} still waiting for ${this.awaited}`);
    }
  }
}
