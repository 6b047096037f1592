// A new row with an old key looks like a changed one, and rows change all the time. So the copy distinguishes them by
// the columns that differ, which it knows from `cdk8s_marks`: a short digest of each live value of a parent table.
import { Dialect, MARK_LENGTH } from './dialect';
import { harmNote } from './notes';
import { ColumnPair, Target, storedColumns } from './plan';

const TIME = /^(date|time|timestamp|datetime|interval|year)\b/;
/** The types of counters, amounts, flags and settings. */
const STATE = /^((tiny|small|medium|big)?int|integer|numeric|decimal|float|double|real|money|bool|bit|enum|set\(|json)/;
const CREATION = /^(date_?)?(created?|creation|inserted|joined|registered)(_?(at|on|date|time))?$/i;
/** So many rows show whether the values of a column tell rows apart. */
const SAMPLE_ROWS = 1000;
const MAX_KEY_CHARACTERS = 200;

/** Returns the columns of which a parent table has marks. */
export function markedColumns(parent: Target): ColumnPair[] {
  return storedColumns(parent).filter(({ name }) => !parent.key.some((part) => part.name === name));
}

/** Finds the rows `p` of a table that have other values today, and look like new rows with old keys. */
export class ReusedKeys {
  private readonly columns: ColumnPair[];
  /** The columns that tell when a row was created. */
  private readonly creation: ColumnPair[];
  /** The other columns that aren't times. */
  private readonly values: ColumnPair[];
  /** Those of them that tell who or what a row is: strings, UUIDs, and foreign keys. */
  private readonly identifying: ColumnPair[];

  constructor(private readonly sql: Dialect, private readonly parent: Target) {
    const links = parent.past.foreignKeys.flatMap(({ parts }) => parts.map(({ column }) => column));
    this.columns = markedColumns(parent);
    // two rows can be of the same day
    this.creation = this.columns
      .filter(({ name, past }) => CREATION.test(name) && /^(timestamp|datetime)/.test(past.type));
    this.values = this.columns.filter(({ past }) => !TIME.test(past.type));
    const names = this.values.filter(({ past }) => !STATE.test(past.type));
    this.identifying = this.values
      .filter((column) => names.length === 0 || names.includes(column) || links.includes(column.name));
  }

  /** Prints the harm if a returning row refers to such a row. `join` is the JOIN clause from `p` to those rows. */
  public print(childName: string, join: string): string {
    const { sql, parent: { name, key, differing } } = this;
    if (this.columns.length === 0) {
      return '';
    }
    const label = key.map((part, i) => `${sql.literal(`${i > 0 ? ', ' : ''}${part.name}=`)}, `
      + sql.shown(sql.textOf(this.valueOf(part), part.past), part.past));
    const differences = this.columns
      .map((column) => `case when ${this.differs(column)} then ${sql.literal(column.name)} end`);
    const parts = [
      sql.literal(harmNote('reused-key', `returning rows of ${childName} refer to rows of ${name} that look like new `
        + 'rows with old keys, as after TRUNCATE, and would get what isn\'t theirs. The row ')),
      sql.printable(`left(concat(${label.join(', ')}), ${MAX_KEY_CHARACTERS})`),
      '\' has other values in \'', sql.printable(sql.joined(differences, ', ')),
      sql.literal(': compare such rows with --at, and give the new ones unused keys'),
    ];
    // in the order of an index, MySQL would use no hash join
    return `${this.createFacts()};
      select concat(${parts.join(', ')}) from cdk8s_facts f cross join ${differing} p ${join}
        where p.cdk8s_lost = 0 and ${this.looksNew()} order by p.cdk8s_no + 0 limit 1;
      ${sql.dropTemporary} cdk8s_facts;\n`;
  }

  /** Its only row is `f`. A column such as a status doesn't tell rows apart, as most of its values repeat. */
  private createFacts(): string {
    const { sql, parent: { differing, past } } = this;
    const varies = this.identifying.map((column) => `, count(distinct case when ${this.valueOf(column)} is not null `
      + `then ${this.markOf(column)} end) * 2 > count(${this.valueOf(column)}) as ${column.slot}_varies`);
    const sampled = this.identifying.map((column) => `, ${this.valueOf(column)}`);
    return `create temporary table cdk8s_facts ${sql.keyedByNumber} select 1 as cdk8s_no, d.*, s.*
      from (select max(cdk8s_lost) = 1 as has_lost,
          case when count(*) > 0 then count(*) = (select count(*) from ${past.source}) end as keeps_none
        from ${differing}) d,
      (select count(*) as sampled${varies.join('')}
        from (select 1 as cdk8s_no${sampled.join('')} from ${past.source} p limit ${SAMPLE_ROWS}) p) s`;
  }

  /** Returns the condition. Unless it is named, a table that has lost no rows and has kept some is taken as intact. */
  private looksNew(): string {
    const any = (conditions: string[]): string => `(${conditions.join(' or ') || 'false'})`;
    const anyDiffers = (columns: ColumnPair[]): string => any(columns.map((column) => this.differs(column)));
    const had = (column: ColumnPair): string => `${this.valueOf(column)} is not null`;
    const votes = this.identifying.map((column) => ` + case when f.${column.slot}_varies and ${had(column)} `
      + `then case when ${this.differs(column)} then 1 else -1 end else 0 end`);
    return `case
      when not (${this.parent.isNamed} or f.has_lost or f.keeps_none) then false
      when ${any(this.creation.map(had))} then ${anyDiffers(this.creation)}
      when f.keeps_none and f.has_lost then ${anyDiffers(this.values)}
      when f.keeps_none then ${anyDiffers(this.identifying)}
      else 0${votes.join('')} > 0 end`;
  }

  private differs(column: ColumnPair): string {
    const start = this.columns.indexOf(column) * MARK_LENGTH + 1;
    return `substr(p.cdk8s_marks, ${start}, ${MARK_LENGTH}) <> ${this.markOf(column)}`;
  }

  private markOf(column: ColumnPair): string {
    return this.sql.markOf(this.valueOf(column), column.past);
  }

  private valueOf({ name }: ColumnPair): string {
    return `p.${this.sql.identifier(name)}`;
  }
}
