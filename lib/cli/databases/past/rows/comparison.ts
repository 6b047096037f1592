// The copy compares itself with the keys and digests of the live rows. So the live database is only read once, and the
// script has only the missing rows.
import type { Destination, Dialect, Printed, SqlClient } from './dialect';
import { END_OF_NOTES, harmNote } from './notes';
import { ColumnPair, Plan, Target, storedColumns } from './plan';
import { linksOf } from './relatives';
import { markedColumns } from './reused-keys';
import { Selection } from './selection';
import { BOOKKEEPING, RESULTS, stepsOf } from './steps';

/**
 * Yields the statements with which the copy prints the script. Without a live server, the script gets all rows of the
 * past, and checks each one again when it runs.
 */
export async function* comparison(sql: Dialect, plan: Plan, copy: SqlClient, live?: SqlClient): AsyncIterable<string> {
  const print = (text: string): string => text === '' ? '' : `select ${sql.literal(text)};\n`;
  const program = await sql.program(plan, stepsOf(sql, plan), RESULTS, live ?? copy);
  yield `${sql.settings}\n${sql.allowTemporaryTables}\n`;
  yield print(`-- Inserts missing rows, or changes nothing. Run it with cdk8s-patterns shell.\n${sql.header}`);
  yield print(BOOKKEEPING);
  const referred = plan.targets.flatMap(({ past }) => linksOf(past)).map(({ parent }) => parent);
  const tables = [...plan.targets, ...plan.parents].map((target) =>
    new TableComparison(sql, target, referred.includes(target.past.quoted) ? markedColumns(target) : [], live));
  for (const table of tables) {
    yield* table.compare();
  }
  const selection = new Selection(sql, plan);
  yield selection.select();
  yield plan.targets.map((target, i) => selection.printCounts(target, tables[i].isCompared)).join('');
  yield selection.printHarms() + print(noteOnUnknownRows(plan, tables)) + print(END_OF_NOTES);
  for (const [i, target] of plan.targets.entries()) {
    const into = { table: target.texts, columns: target.columns.map(({ slot }) => slot) };
    const [before, after] = sql.loading(into);
    yield print(sql.createTexts(target));
    yield print(before) + tables[i].print(selection.rowsOf(target), into) + print(after);
  }
  yield print(program);
}

/** Without the live rows, each row of the past counts as lost. That is harmless only if no rows refer to others. */
function noteOnUnknownRows({ targets }: Plan, tables: TableComparison[]): string {
  const unknown = tables.find(({ isCompared }) => !isCompared)?.target.name;
  const hasLinks = targets.some(({ past }) => linksOf(past).length > 0);
  return unknown === undefined || !hasLinks ? '' : harmNote('unknown-rows',
    `${unknown} can't be compared, as there is no primary or its key has another type now. So rows that were rightly `
      + 'deleted from other tables may return, and a reused key may go unnoticed: wait for the primary');
}

/** The statements for one table. A row with NULL in its key is known only by its digest. */
class TableComparison {
  private readonly joined: string;
  private readonly digest: string;

  /** `marked`: the columns of which the copy must know whether they differ. */
  constructor(
    private readonly sql: Dialect, public readonly target: Target, private readonly marked: ColumnPair[],
    private readonly live?: SqlClient,
  ) {
    const isSame = target.key.map((part) => `l.${this.name(part)} ${part.operator} t.${this.name(part)}`);
    this.joined = `${target.past.source} t left join cdk8s_keyed l on ${isSame.join(' and ')}`;
    this.digest = this.digestOf('past');
  }

  /** Whether the copy gets to know the live rows. */
  public get isCompared(): boolean {
    return this.live !== undefined && this.keepsKeyTypes();
  }

  /** Yields the statements that fill the table `differing`. */
  public async* compare(): AsyncIterable<string> {
    const { sql, target: { differing, columns, firstRow } } = this;
    yield* this.readLiveRows();
    yield `create temporary table ${differing} ${sql.keyedByNumber}
      select row_number() over () + ${firstRow - 1} as cdk8s_no,
        case when l.cdk8s_digest is null then 1 else 0 end as cdk8s_lost, l.cdk8s_marks,
        ${columns.map((column) => `t.${this.name(column)}`).join(', ')}
      from ${this.joined} where l.cdk8s_digest <> ${this.digest} or ${this.isMissing()};\n`;
    yield sql.analyze(differing).map(({ run }) => `${run};\n`).join('');
    yield `${sql.dropTemporary} cdk8s_keyed, cdk8s_unkeyed;\n`;
  }

  /** Prints the rows `t` of a FROM clause. */
  public print(from: string, into: Destination): string {
    const values = this.target.columns.map((column) => this.valueOf(column, 'past'));
    return `${this.sql.printing(values, `${from} order by t.cdk8s_no`, into)};\n`;
  }

  private async* readLiveRows(): AsyncIterable<string> {
    const { sql, live, target, target: { key } } = this;
    yield `${sql.createDigests('cdk8s_keyed', target, key)};\n${sql.createDigests('cdk8s_unkeyed', target, [])};\n`;
    if (live !== undefined && this.keepsKeyTypes()) {
      yield* this.transfer(live, 'cdk8s_keyed', key, this.hasKey());
    }
    if (live !== undefined && key.some(({ past }) => past.isNullable)) {
      yield* this.transfer(live, 'cdk8s_unkeyed', [], `not (${this.hasKey()})`);
    }
    yield [...sql.analyze('cdk8s_keyed'), ...sql.analyze('cdk8s_unkeyed')].map(({ run }) => `${run};\n`).join('');
  }

  /** The copy may not be able to store a key of another type. */
  private keepsKeyTypes(): boolean {
    return this.target.key.every((part) => part.live.type === part.past.type);
  }

  private isMissing(): string {
    return `l.cdk8s_digest is null and (${this.hasKey()} `
      + `or not exists (select 1 from cdk8s_unkeyed u where u.cdk8s_digest = ${this.digest}))`;
  }

  private async* transfer(live: SqlClient, table: string, key: ColumnPair[], condition: string): AsyncIterable<string> {
    const { sql, target } = this;
    const into = { table, columns: [...key.map((part) => this.name(part)), 'cdk8s_digest', 'cdk8s_marks'] };
    const marks = this.marked.map((column) => sql.markOf(`t.${this.name(column)}`, column.live));
    const values: Printed[] = [
      ...key.map((part) => this.valueOf(part, 'live')), [this.digestOf('live')], [sql.joined(['\'\'', ...marks], '')],
    ];
    const query = sql.printing(values, `${target.live.source} t where ${condition}`);
    for await (const lines of live.batches(`${sql.settings}\n${query};`)) {
      yield sql.batch(into, lines);
    }
  }

  private valueOf(column: ColumnPair, time: 'past' | 'live'): Printed {
    return [this.sql.textOf(`t.${this.name(column)}`, column[time]), column[time]];
  }

  private digestOf(time: 'past' | 'live'): string {
    return this.sql.digestOf('t', storedColumns(this.target).map((one) => one[time]));
  }

  private hasKey(): string {
    return this.target.key.map((part) => `t.${this.name(part)} is not null`).join(' and ');
  }

  private name({ name }: ColumnPair): string {
    return this.sql.identifier(name);
  }
}
