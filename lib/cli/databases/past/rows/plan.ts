import { InputError } from '../../../terminal';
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

/** A table whose missing rows are to return. */
export interface Target {
  /** Its name in messages. */
  readonly name: string;
  readonly past: Table;
  readonly live: Table;
  readonly columns: ColumnPair[];
  /** The columns that identify a row. */
  readonly key: (ColumnPair & IndexPart)[];
  /** The temporary table with the missing rows, as the past printed them. */
  readonly texts: string;
  /** The temporary table with the rows that can return, in the types of today. */
  readonly values: string;
  /** The number of its first row in both temporary tables. */
  readonly firstRow: number;
}

/** What a script is written from. */
export interface Plan {
  readonly database: string;
  readonly owner: string;
  /** Parents come before their children, unless they form a cycle. */
  readonly targets: Target[];
  /** All tables of today. */
  readonly tables: Table[];
  readonly withoutTriggers: boolean;
}

/** Returns the targets for the names of --rows. Throws if the rows of a table can't be identified or stored. */
export function targetsOf(names: string[], past: Table[], live: Table[]): Target[] {
  const withChildren = (table: Table): Table[] =>
    [table, ...past.filter(({ quoted }) => table.children.includes(quoted)).flatMap(withChildren)];
  const named = [...new Set(names.flatMap((name) => withChildren(tableCalled(name, past))))];
  return parentsFirst(named).map((table, index) => {
    const name = nameOf(table, past);
    const today = live.find(({ quoted }) => quoted === table.quoted);
    if (today === undefined) {
      throw new InputError(`the database no longer has the table ${name}: bring it back with dump --at`);
    }
    const columns = table.columns.map((column, i) => pairOf(column, `c${i}`, name, today));
    const key = keyOf(table, name).parts
      .map((part) => ({ ...part, ...columns.find((column) => column.name === part.column)! }));
    const [texts, values] = [`cdk8s_texts_${index}`, `cdk8s_values_${index}`];
    return { name, past: table, live: today, columns, key, texts, values, firstRow: index * ROWS_OF_TABLE + 1 };
  });
}

/** Returns the columns that a script inserts and checks. The server computes the others. */
export function storedColumns({ columns }: Target): ColumnPair[] {
  return columns.filter(({ live }) => !live.isGenerated);
}

function pairOf(past: Column, slot: string, table: string, today: Table): ColumnPair {
  const live = today.columns.find(({ name }) => name === past.name);
  if (live === undefined) {
    throw new InputError(`${table} no longer has the column ${past.name}, whose values would be lost: `
      + 'add it again until the rows are back, or select the rows with --at and insert them manually');
  }
  return { name: past.name, past, live, slot };
}

/** Returns the primary key, or else a unique key, preferably one without NULLs. */
function keyOf({ uniques, columns }: Table, name: string): UniqueIndex {
  const keys = uniques.filter(({ parts, predicate }) => !predicate && parts.every(({ column }) => column));
  const isRequired = ({ column }: IndexPart): boolean => columns.some((one) => one.name === column && !one.isNullable);
  const key = keys.find(({ isPrimary }) => isPrimary) ?? keys.find(({ parts }) => parts.every(isRequired)) ?? keys[0];
  if (key === undefined) {
    throw new InputError(`${name} has no unique key, so --rows can't tell a lost row from a changed one: `
      + 'select the lost ones with --at, and insert those');
  }
  return key;
}

/** A trigger may read the parent of its row. */
function parentsFirst(tables: Table[]): Table[] {
  const [seen, ordered] = [new Set<Table>(), [] as Table[]];
  const visit = (table: Table): void => {
    if (!seen.has(table)) {
      seen.add(table);
      tables.filter(({ quoted }) => table.foreignKeys.some(({ parent }) => parent === quoted)).forEach(visit);
      ordered.push(table);
    }
  };
  tables.forEach(visit);
  return ordered;
}
