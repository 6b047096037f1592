/** A session that waits for a lock, or that another one waits for. */
export interface Session {
  readonly id: number;
  /** The sessions that it waits for. */
  readonly blockers: number[];
  readonly user: string;
  readonly address: string | null;
  readonly state: string;
  /** How long it has waited, or else how long its transaction has been open. */
  readonly seconds: number | null;
  readonly statement: string | null;
}

/** The rows of each check. A check that has failed is missing, and so is one that the engine doesn't have. */
export interface Results {
  readonly locks?: Session[];
  readonly transactions?: Omit<Session, 'blockers'>[];
  /** Transactions of a two-phase commit, which have no session. */
  readonly prepared?: { readonly seconds: number; readonly remedy: string; readonly database: string }[];
  readonly connections?: { readonly user: string; readonly address: string | null; readonly count: number }[];
  /** The sessions from other pods that aren't encrypted. */
  readonly plain?: { readonly user: string; readonly address: string }[];
  readonly limit?: { readonly connections: number }[];
  readonly statements?: { readonly calls: number; readonly seconds: number; readonly statement: string }[];
  readonly tables?: { readonly name: string; readonly bytes: number }[];
  readonly indexes?: { readonly name: string }[];
  readonly counters?: { readonly name: string; readonly used: number; readonly remedy: string }[];
  readonly slots?: { readonly name: string; readonly bytes: number; readonly age: number; readonly remedy: string }[];
}

/** What `inspect` needs of an engine. Each query returns the columns of its check. */
export interface Inspector {
  /** By the name of the check. A list has the parts of one query. */
  readonly queries: { readonly [check in keyof Results]: string | string[] };
  /** The arguments of the client, for a script on standard input that continues after an error. */
  readonly arguments: string[];
  /** The option of the client that runs one statement. */
  readonly execute: string;
  /** The start of the script: it makes the session read-only, and sets its timeouts. */
  readonly prelude: string;
  /** Returns a statement that prints one line: the name of the check, a space, and the rows as a JSON array. */
  asLine(check: string, query: string): string;
  /** Returns the statement that ends a session. */
  kill(id: number): string;
  /** The advice if the server has no statistics of statements. */
  readonly withoutStatements?: string;
}

/** A statement that takes longer is slow. So is a wait for a lock. */
export const SLOW_SECONDS = 2;
export const OLD_TRANSACTION_SECONDS = 60;
/** The share at which a counter or the connections are a finding, as for the alerts. */
export const NEARLY_FULL = 0.8;
export const TIMEOUT_SECONDS = 10;
