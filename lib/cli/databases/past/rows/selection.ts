// Which lost rows return: those of the named tables, and those that refer to a returning row. The copy works that out
// in temporary tables, from the table `differing` of each compared table, and prints what the user must decide.
import type { Dialect } from './dialect';
import { RowsHarm, harmNote, note } from './notes';
import { Plan, Target, storedColumns } from './plan';
import { linksOf } from './relatives';
import { ReusedKeys } from './reused-keys';
import type { ForeignKey } from './table';

const RETURNING = 'in (select cdk8s_no from cdk8s_returning)';

/** The statements that run in the copy once all tables are compared. */
export class Selection {
  private readonly compared: Target[];

  constructor(private readonly sql: Dialect, private readonly plan: Plan) {
    this.compared = [...plan.targets, ...plan.parents];
  }

  /** Fills `cdk8s_returning` with the numbers of the rows that return. */
  public select(): string {
    const { sql, plan: { targets } } = this;
    const named = targets.filter(({ isNamed }) => isNamed).map(({ differing }) =>
      `insert into cdk8s_named select cdk8s_no from ${differing} where cdk8s_lost = 1`);
    return [
      'create temporary table cdk8s_named (cdk8s_no bigint primary key)',
      'create temporary table cdk8s_returning (cdk8s_no bigint primary key)',
      'create temporary table cdk8s_links (parent bigint, child bigint, is_lost int, primary key (parent, child))',
      ...named,
      ...targets.flatMap((child) => this.parentsOf(child).flatMap(([key, parent]) => this.link(child, key, parent))),
      ...sql.analyze('cdk8s_links').map(({ run }) => run),
      `insert into cdk8s_returning with recursive reached (cdk8s_no) as (select cdk8s_no from cdk8s_named
        union select child from reached join cdk8s_links on parent = cdk8s_no and is_lost = 1)
        select cdk8s_no from reached`,
      ...sql.analyze('cdk8s_returning').map(({ run }) => run),
    ].map((statement) => `${statement};\n`).join('');
  }

  /** Returns the FROM clause of a table's returning rows, as `t`. */
  public rowsOf({ differing }: Target): string {
    return `${differing} t where t.cdk8s_no ${RETURNING}`;
  }

  /** Prints the counts of a table. Of one that isn't named, only the rows that refer to returning ones matter. */
  public printCounts(target: Target, isCompared: boolean): string {
    const { sql } = this;
    const { name, firstRow, differing, isNamed } = target;
    const refers = `t.cdk8s_no in (select child from cdk8s_links where parent ${RETURNING})`;
    const label = sql.literal(`\n${note(`${name}: `)}`);
    const text = `concat(${label}, missing, ' missing, ', changed, ' with other values')`;
    const line = isCompared ? `case when ${isNamed} or missing + changed > 0 then ${text} else '' end` : `''`;
    const start = sql.literal(`insert into cdk8s_counts values (${firstRow}, ${sql.literal(name)}, ${isNamed}, `);
    return `select concat(${start}, changed, ', 0, null, null, null);', ${line})
      from (select count(case when cdk8s_lost = 0 then 1 end) as changed,
        count(case when cdk8s_lost = 1 then 1 end) as missing
        from ${differing} t where ${isNamed ? 'true' : refers}) counts;\n`;
  }

  /** Prints the harms of the script. */
  public printHarms(): string {
    const { targets, obstacles } = this.plan;
    return [
      ...targets.flatMap((target) =>
        [...this.reusedKeys(target), ...this.triggers(target), ...this.changedValues(target)]),
      ...obstacles.flatMap(({ past, problem }) => this.parentsOf({ past })
        .filter(([, parent]) => targets.includes(parent)).map(([key, parent]) => this.printIf('left-out-rows',
          `lost rows that refer to returning rows of ${parent.name} can't return with them, because ${problem}`,
          `${parent.differing} p join ${past.source} t on ${this.refers(key)} where p.cdk8s_no ${RETURNING}`))),
    ].join('');
  }

  /** MySQL can't read a temporary table twice in a statement, so the lost parents are copied. */
  private link(child: Target, key: ForeignKey, parent: Target): string[] {
    const { sql } = this;
    const columns = key.parts.map(({ parentColumn }) => sql.identifier(parentColumn));
    return !this.plan.targets.includes(parent) ? [] : [
      `create temporary table cdk8s_parents ${sql.keyedByNumber}
        select cdk8s_no, ${columns.join(', ')} from ${parent.differing} where cdk8s_lost = 1`,
      ...sql.analyze('cdk8s_parents').map(({ run }) => run!),
      sql.insertNew('cdk8s_links', 'child', `select p.cdk8s_no, t.cdk8s_no, t.cdk8s_lost
        from ${child.differing} t join cdk8s_parents p on ${this.refers(key)} where true`),
      `${sql.dropTemporary} cdk8s_parents`,
    ];
  }

  /** MySQL can't read a temporary table twice in a statement, so the references are copied. */
  private reusedKeys(child: Target): string[] {
    const { sql } = this;
    return this.parentsOf(child).map(([key, parent]) => {
      const columns = key.parts.map(({ column }) => `t.${sql.identifier(column)}`);
      return `create temporary table cdk8s_children ${sql.keyedByNumber}
          select t.cdk8s_no, ${columns.join(', ')} from ${this.rowsOf(child)};\n`
        + sql.analyze('cdk8s_children').map(({ run }) => `${run};\n`).join('')
        + new ReusedKeys(sql, parent).print(child.name, `join cdk8s_children t on ${this.refers(key)}`)
        + `${sql.dropTemporary} cdk8s_children;\n`;
    });
  }

  private triggers(target: Target): string[] {
    const { name, live: { triggers } } = target;
    return this.plan.withoutTriggers || triggers.length === 0 ? [] : [this.printIf('triggers-fire',
      `each returning row of ${name} fires ${triggers.join(', ')} again: `
        + 'if what that did the first time is still there, add --no-triggers', this.rowsOf(target))];
  }

  private changedValues(target: Target): string[] {
    return storedColumns(target).flatMap(({ name, past }) => {
      const isRounded = this.sql.isRounded(`t.${this.sql.identifier(name)}`, past);
      return isRounded === undefined ? [] : [this.printIf('changed-values',
        `a number inside of JSON in ${target.name}.${name} would return rounded to a DOUBLE: `
          + 'select those rows with --at, and insert them with JSON_OBJECT',
        `${this.rowsOf(target)} and ${isRounded}`)];
    });
  }

  /** Prints a harm if a FROM clause has a row. */
  private printIf(id: RowsHarm, message: string, from: string): string {
    return `select ${this.sql.literal(harmNote(id, message))} from ${from} limit 1;\n`;
  }

  private parentsOf({ past }: Pick<Target, 'past'>): [ForeignKey, Target][] {
    return linksOf(past).flatMap((key) => this.compared
      .filter((parent) => parent.past.quoted === key.parent).map((parent): [ForeignKey, Target] => [key, parent]));
  }

  /** Returns the condition that `t` refers to `p`. */
  private refers({ parts }: ForeignKey): string {
    return parts.map(({ column, operator, parentColumn }) =>
      `p.${this.sql.identifier(parentColumn)} ${operator} t.${this.sql.identifier(column)}`).join(' and ');
  }
}
