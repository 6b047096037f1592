import type { Readable } from 'stream';
import type { Database } from '../server';

/** What a load needs to know. */
export interface LoadSettings {
  readonly database: Database;
  readonly password: string;
  readonly replace: boolean;
  /** Reads the dump in advance, if it is a file. */
  readonly preview?: () => Readable;
  readonly warn: (line: string) => void;
  /** Runs a statement with all privileges, and returns its values. */
  readonly query: (sql: string) => Promise<string>;
}

/** How an engine loads a dump. */
export interface Loader {
  /** The arguments of its client, before a statement, with which it prints only values. */
  readonly queryArguments: string[];
  /** The statement that counts the tables and views which `--replace` drops. */
  readonly countTables: string;
  /** The statement whose rows warn of what the app will miss after a load. */
  readonly warnings?: string;
  /** Returns the program in the pod. It prints `loaded` at its end, or `unchanged` if that is certain. */
  command(database: Database): string[];
  /** Returns its standard input, with the password. It throws if the dump is invalid. */
  input(dump: Readable, settings: LoadSettings): AsyncIterable<Buffer | string>;
  /** The state of the database after the program has ended without a result. */
  readonly afterFailure: string;
}
