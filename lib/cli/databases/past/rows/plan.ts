import { InputError } from '../../../terminal';
import type { RowsHarm } from './notes';
import { linksOf, parentsFirst, parentsOf, referringTo } from './relatives';
import { Column, IndexPart, Table, UniqueIndex, nameOf, tableCalled } from './table';

/** The numbers of a table's rows in a script begin at a multiple of this, so that they are unique among all tables. */
const ROWS_OF_TABLE = 10 ** 10;

/** A column of the past with its definition today. */
export interface ColumnPair {
  readonly name: string;
  readonly past: Column;
  readonly live: Column;
  /** The column of the temporary table that has its values as text. */
  readonly slot: string;
}

/** A table that is compared with the past. */
export interface Target {
  /** Its name in messages. */
  readonly name: string;
  /** Whether all of its lost rows return. Otherwise only those do that refer to returning rows. */
  readonly isNamed: boolean;
  readonly past: Table;
  readonly live: Table;
  readonly columns: ColumnPair[];
  /** The columns that identify a row. */
  readonly key: (ColumnPair & IndexPart)[];
  /** The temporary table of the copy with the rows that are lost, or have other values today. */
  readonly differing: string;
  /** The temporary table with the missing rows, as the past printed them. */
  readonly texts: string;
  /** The temporary table with the rows that can return, in the types of today. */
  readonly values: string;
  /** The number of its first row in the temporary tables. */
  readonly firstRow: number;
}

/** A table that refers to a target, and whose rows can't return. */
export interface Obstacle {
  readonly past: Table;
  readonly problem: string;
}

/** What a script is written from. */
export interface Plan {
  readonly database: string;
  readonly owner: string;
  /** The tables whose rows return. Parents come before their children, unless they form a cycle. */
  readonly targets: Target[];
  /** The other tables to which these refer. */
  readonly parents: Target[];
  readonly obstacles: Obstacle[];
  /** All tables of today. */
  readonly tables: Table[];
  readonly withoutTriggers: boolean;
  /** The harms that the user has accepted. */
  readonly allowed: RowsHarm[];
}

/** Returns the tables for the names of --rows. Throws if the rows of a named one can't be identified or stored. */
export function tablesOf(
  names: string[], past: Table[], live: Table[],
): Pick<Plan, 'targets' | 'parents' | 'obstacles'> {
  const withChildren = (table: Table): Table[] =>
    [table, ...past.filter(({ quoted }) => table.children.includes(quoted)).flatMap(withChildren)];
  const named = [...new Set(names.flatMap((name) => withChildren(tableCalled(name, past))))];
  const todayOf = (table: Table): Table | undefined => live.find(({ quoted }) => quoted === table.quoted);
  const problemOf = (table: Table): string | undefined => problemWith(table, todayOf(table), nameOf(table, past));
  const [problem] = named.flatMap((table) => problemOf(table) ?? []);
  if (problem !== undefined) {
    throw new InputError(problem);
  }
  const referring = referringTo(named, past, (table) => problemOf(table) === undefined);
  const returning = parentsFirst([...named, ...referring.filter((table) => problemOf(table) === undefined)]);
  // a parent is only compared, so the columns that it still has are enough
  const parents = parentsOf(returning, past).map((table) => ({
    ...table, columns: table.columns.filter(({ name }) => todayOf(table)?.columns.some((one) => one.name === name)),
  })).filter((table) => keyOf(table) !== undefined && returning.flatMap(linksOf).every(({ parent, parts }) =>
    parent !== table.quoted || parts.every(({ parentColumn }) => hasColumn(table, parentColumn))));
  const all = [...returning, ...parents]
    .map((table, index) => targetOf(table, todayOf(table)!, nameOf(table, past), named.includes(table), index));
  return {
    targets: all.slice(0, returning.length),
    parents: all.slice(returning.length),
    obstacles: referring.filter(problemOf).map((table) => ({ past: table, problem: problemOf(table)! })),
  };
}

/** Returns the columns that a script inserts and checks. The server computes the others. */
export function storedColumns({ columns }: Target): ColumnPair[] {
  return columns.filter(({ live }) => !live.isGenerated);
}

function targetOf(past: Table, live: Table, name: string, isNamed: boolean, index: number): Target {
  const columns = past.columns.map((column, i) =>
    ({ name: column.name, past: column, live: live.columns.find((one) => one.name === column.name)!, slot: `c${i}` }));
  const key = (keyOf(past)?.parts ?? linkingKeyOf(past)!)
    .map((part) => ({ ...part, ...columns.find((column) => column.name === part.column)! }));
  const [differing, texts, values] = ['differing', 'texts', 'values'].map((kind) => `cdk8s_${kind}_${index}`);
  return { name, isNamed, past, live, columns, key, differing, texts, values, firstRow: index * ROWS_OF_TABLE + 1 };
}

/** Returns why the rows of a table can't return, with the way out. */
function problemWith(past: Table, live: Table | undefined, name: string): string | undefined {
  if (live === undefined) {
    return `the database no longer has the table ${name}: bring it back with dump --at`;
  }
  const dropped = past.columns.find((column) => !hasColumn(live, column.name));
  if (dropped !== undefined) {
    return `${name} no longer has the column ${dropped.name}, whose values would be lost: `
      + 'add it again until the rows are back, or select the rows with --at and insert them manually';
  }
  return keyOf(past) || linkingKeyOf(past) ? undefined
    : `${name} has no unique key, so --rows can't tell a lost row from a changed one: `
      + 'select the lost ones with --at, and insert those';
}

function hasColumn({ columns }: Table, name?: string): boolean {
  return columns.some((column) => column.name === name);
}

/** Returns the primary key, or else a unique key, preferably one without NULLs. */
function keyOf(table: Table): UniqueIndex | undefined {
  const { uniques, columns } = table;
  const keys = uniques.filter(({ parts, predicate }) =>
    !predicate && parts.every(({ column }) => hasColumn(table, column)));
  const isRequired = ({ column }: IndexPart): boolean => columns.some((one) => one.name === column && !one.isNullable);
  return keys.find(({ isPrimary }) => isPrimary) ?? keys.find(({ parts }) => parts.every(isRequired)) ?? keys[0];
}

/** A row that only links others, as in the join tables of Rails, is known by all of its columns. */
function linkingKeyOf({ columns, foreignKeys }: Table): IndexPart[] | undefined {
  const links = foreignKeys.flatMap(({ parts }) => parts);
  const parts = columns.flatMap(({ name }) => links.find(({ column }) => column === name) ?? []);
  return parts.length === 0 || parts.length < columns.length ? undefined
    : parts.map(({ column, operator }) => ({ column, operator, expression: column }));
}
