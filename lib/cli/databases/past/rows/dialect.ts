import type { ColumnPair, Plan, Target } from './plan';
import type { Column } from './table';

/** The number of characters in the mark of a value. The live database sends one for each value of a parent table. */
export const MARK_LENGTH = 4;

/** A client of a server, with all privileges. */
export interface SqlClient {
  /** Returns the values that statements select, a row on each line. */
  query(sql: string): Promise<string>;
  /** Yields the same in batches of lines, for a result of any size. */
  batches(sql: string): AsyncIterable<string[]>;
}

/** A step of a script. If one fails, the script changes nothing. */
export interface Step {
  /** A statement, without its semicolon. */
  readonly run?: string;
  /** A query for one value, which is the message of an error. The step fails if it has a row. */
  readonly check?: string;
  /** The way on if the step fails. */
  readonly hint?: string;
}

/** The columns of a temporary table, in SQL. */
export interface Destination {
  readonly table: string;
  readonly columns: string[];
}

/** An exact text, with the column that it is of. */
export type Printed = [text: string, column?: Column];

/** The SQL that differs between the engines. Arguments and results are SQL, unless they are called a name. */
export interface Dialect {
  /** The arguments of the client with which it prints only values, as they are, and stops at an error. */
  readonly rawOutput: string[];
  /** The option of the client that takes statements. */
  readonly execute: string;
  /** The statements after which every server prints and reads values alike. */
  readonly settings: string;
  /** The statement after which the copy takes temporary tables. */
  readonly allowTemporaryTables: string;
  /** The start of the statement that drops temporary tables. */
  readonly dropTemporary: string;
  /** The words between the name and the query of a new table whose key is `cdk8s_no`. */
  readonly keyedByNumber: string;
  /** The clause that locks a parent row as a foreign key does. */
  readonly parentLock: string;
  readonly triggerCanWriteToItsTable: boolean;

  /** Returns the statements that print the tables for `tablesIn`. */
  catalog(ownerName: string): string;
  identifier(name: string): string;
  literal(text: string): string;
  /** Returns the exact value of a column as a text. */
  textOf(value: string, column: Column): string;
  /** Returns such a text for a message. */
  shown(text: string, column: Column): string;
  /** Returns a text without the control characters, which could end a comment. */
  printable(text: string): string;
  /** Returns any number of texts as one, without those that are NULL. `separator` is no SQL. */
  joined(texts: string[], separator: string): string;
  /** Returns a digest of a value that has `MARK_LENGTH` characters, also for NULL. */
  markOf(value: string, column: Column): string;
  /** Returns a digest of some columns of a row. */
  digestOf(row: string, columns: Column[]): string;
  /** Returns the condition that a value of today isn't the value that the past printed. */
  differs(value: string, text: string, column: ColumnPair): string;
  /** Returns the condition that the text of a value is read back as another value, if its type has such values. */
  isRounded(value: string, column: Column): string | undefined;
  /** Returns the statement that inserts those rows of a query whose keys are new. `column` is any of the table. */
  insertNew(table: string, column: string, query: string): string;
  /** Returns the steps after which the planner knows a temporary table. */
  analyze(table: string): Step[];

  /** Returns the statement that creates a temporary table: some columns of the past, `cdk8s_digest`, `cdk8s_marks`. */
  createDigests(name: string, target: Target, columns: ColumnPair[]): string;
  /** Returns the query that prints a line for each row: for `batch`, or with `into` for `loading`. */
  printing(values: Printed[], from: string, into?: Destination): string;
  /** Returns the statement that inserts printed lines. */
  batch(into: Destination, lines: string[]): string;
  /** Returns the lines between which any number of printed lines are inserted. */
  loading(into: Destination): [before: string, after: string];

  /** The first lines of a script, with the settings. */
  readonly header: string;
  /** Returns the statement that creates the table `texts`, whose column `cdk8s_no` counts from `firstRow`. */
  createTexts(target: Target): string;
  /** Returns the steps that create and fill `values`. It has all columns of today, `cdk8s_no`, and `cdk8s_row`. */
  convert(target: Target, label: string): Step[];
  /** Returns the steps before the first write to a live table. */
  begin(plan: Plan): Step[];
  /** Returns the steps that insert the rows of all tables `values`, in any order of their foreign keys. */
  insert(plan: Plan): Step[];
  /** Returns the steps that put a number into `cdk8s_counts`, which grows with each row that the transaction adds. */
  count(target: Target, column: string): Step[];
  /** Returns the steps after the checks, which let the app's next insert succeed. */
  raiseCounters(target: Target): Step[];
  /** Returns the statements that run the steps, commit and print the results, or else fail. */
  program(plan: Plan, steps: Step[], results: string, live: SqlClient): Promise<string>;
}

/** A text that a shell or an editor with another encoding would change. */
export const CANARY = {
  text: 'é',
  hex: 'c3a9',
  problem: 'a shell or an editor has changed the encoding of this script',
  hint: 'Write it with --output, and run it with --file.',
};
