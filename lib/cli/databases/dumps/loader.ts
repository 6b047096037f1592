import type { Database } from '../server';
import type { Input } from './input';
import type { LoadGuard } from './load-guard';
import type { MarkerStatements } from './load-markers';

/** The exit code with which a program in the pod says that the database has what it had before. */
export const UNCHANGED = 3;

/** The way on for a script that creates what exists. */
export const RAN_BEFORE = 'The script may have run before: remove the statements that are done, '
  + 'or write them with IF NOT EXISTS';

/** A program in the pod. It exits with 0 only if it has read all of its input, and has committed that. */
export interface LoadProgram {
  readonly command: string[];
  /** It throws if the dump is invalid. */
  readonly input: AsyncIterable<Buffer | string>;
  /** The state of the database after any other end than with 0 or `UNCHANGED`. */
  readonly afterFailure: string;
  /** Makes its running statement fail, if that leaves the database as it was. */
  readonly cancel: () => Promise<unknown>;
  /** Whether it leaves the database alone, and another program follows. */
  readonly isRehearsal?: boolean;
  /** What the user can do after a failure. */
  readonly advice?: string;
}

/** What a load needs to know. */
export interface LoadSettings {
  readonly database: Database;
  readonly password: string;
  readonly replace: boolean;
  readonly hasTables: boolean;
  readonly guard: LoadGuard;
  /** The argument that each program in the pod must have, so that another load waits for it. */
  readonly tag: string;
  readonly warn: (line: string) => void;
  /** Runs a statement with all privileges, and returns its values. */
  readonly query: (sql: string) => Promise<string>;
  /** Runs a program, and throws if that fails. */
  readonly run: (program: LoadProgram) => Promise<void>;
}

/** How an engine loads a dump or a script. */
export interface Loader {
  /** The arguments of its client, before a statement, with which it prints only values. */
  readonly queryArguments: string[];
  /** The statement that counts the tables and views which `--replace` drops. */
  readonly countTables: string;
  /** The statement whose rows warn of what the app will miss after a load. */
  readonly warnings: string;
  /** The errors of its programs that have a way out. */
  readonly advice: [error: RegExp, advice: string][];
  readonly markers: MarkerStatements;
  load(input: Input, settings: LoadSettings): Promise<void>;
}
