import { InputError } from '../../../terminal';

/** A column of a table. */
export interface Column {
  readonly name: string;
  /** Its type in SQL. */
  readonly type: string;
  readonly isNullable: boolean;
  readonly isGenerated: boolean;
  /** The ascending sequence that gives its values, in PostgreSQL. */
  readonly sequence?: string;
}

/** A column or an expression of an index. */
export interface IndexPart {
  /** Its SQL, with unqualified columns. */
  readonly expression: string;
  /** The operator that holds between the values of two rows in conflict. */
  readonly operator: string;
  /** The column, if equal values of it are in conflict. */
  readonly column?: string;
  /** The length of the start of the column that MySQL has in the index. */
  readonly prefix?: number;
}

/** A unique index or an exclusion constraint. */
export interface UniqueIndex {
  readonly name: string;
  readonly isPrimary: boolean;
  readonly parts: IndexPart[];
  /** The condition of a partial index. */
  readonly predicate?: string;
  /** Whether two NULLs are in conflict. */
  readonly nullsAreEqual?: boolean;
}

/** A foreign key of a table. */
export interface ForeignKey {
  /** The `quoted` of the table that it refers to. */
  readonly parent: string;
  /** Whether it is declared NOT ENFORCED, so that a row is valid without its parent. */
  readonly isUnenforced?: boolean;
  /** Whether a partition has it from its table. */
  readonly isInherited?: boolean;
  readonly parts: { readonly column: string; readonly parentColumn: string; readonly operator: string }[];
}

/** A table, as the catalog of a server has it. */
export interface Table {
  /** The names by which a user may call it, the shortest first. */
  readonly names: string[];
  /** Its qualified name in SQL. */
  readonly quoted: string;
  /** Its rows in a FROM clause, without those of the tables that inherit from it. */
  readonly source: string;
  /** Whether the database's owner can read and insert every row. */
  readonly isOpenToOwner: boolean;
  readonly columns: Column[];
  readonly uniques: UniqueIndex[];
  readonly foreignKeys: ForeignKey[];
  /** The names of the triggers that an insert fires, in their order. */
  readonly triggers: string[];
  /** The `quoted` of the tables that inherit from it. */
  readonly children: string[];
}

/** A line of the catalog: the facts of a table, or an item of one of its lists. */
type Line = [table: string, list: keyof Table | 'table', position: number, value: any];

/** Returns the tables in the output of `Dialect.catalog`. */
export function tablesIn(output: string): Table[] {
  const withoutNulls = (_: string, value: unknown): unknown => value ?? undefined;
  const lines: Line[] = output.split('\n').filter(Boolean).map((line) => JSON.parse(line, withoutNulls));
  const tables = new Map(lines.filter(([, list]) => list === 'table').map(([quoted, , , facts]) =>
    [quoted, { ...facts, quoted, columns: [], uniques: [], foreignKeys: [], triggers: [], children: [] }]));
  for (const [quoted, list, , value] of lines.filter((line) => line[1] !== 'table').sort((a, b) => a[2] - b[2])) {
    tables.get(quoted)?.[list].push(value);
  }
  return [...tables.values()];
}

/** Returns the table that a user means. */
export function tableCalled(name: string, all: Table[]): Table {
  const found = all.filter(({ names }) => names.includes(name));
  if (found.length !== 1) {
    const similar = all.filter(({ names }) => names[0].toLowerCase().includes(name.toLowerCase().slice(0, 4)));
    const offered = (found.length > 1 ? found : similar.length > 0 ? similar : all).slice(0, 10)
      .map(({ names }) => names[found.length > 1 ? 1 : 0]);
    const solution = offered.length > 0 ? `use one such as ${offered.join(', ')}` : 'it had none, so check the time';
    throw new InputError(`--rows must name one table of that time, got '${name}': ${solution}`);
  }
  return found[0];
}

/** Returns the shortest name that means only this table. */
export function nameOf(table: Table, all: Table[]): string {
  const [short, long = short] = table.names;
  return all.filter(({ names }) => names[0] === short).length > 1 ? long : short;
}

/** Returns the foreign keys whose parent a row needs. */
export function enforcedKeysOf({ foreignKeys }: Table): ForeignKey[] {
  return foreignKeys.filter(({ isUnenforced }) => !isUnenforced);
}
