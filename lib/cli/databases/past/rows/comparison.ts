// The copy compares itself with the keys and digests of the live rows. So the live database is only read once, and the
// script has only the missing rows.
import type { Destination, Dialect, Printed, SqlClient } from './dialect';
import { note, noteOnParents, noteOnTriggers } from './notes';
import { ColumnPair, Plan, Target, storedColumns } from './plan';
import { BOOKKEEPING, RESULTS, stepsOf } from './steps';

/**
 * Yields the statements with which the copy prints the script. Without a live server, the script gets all rows of the
 * past. That is slower, and as safe: it checks each row again when it runs.
 */
export async function* comparison(sql: Dialect, plan: Plan, copy: SqlClient, live?: SqlClient): AsyncIterable<string> {
  const print = (text: string): string => text === '' ? '' : `select ${sql.literal(text)};\n`;
  const program = await sql.program(plan, stepsOf(sql, plan), RESULTS, live ?? copy);
  yield `${sql.settings}\n${sql.allowTemporaryTables}\n`;
  yield print(`-- Inserts missing rows, or changes nothing. Run it with cdk8s-patterns shell.\n${sql.header}`);
  yield print(BOOKKEEPING);
  for (const target of plan.targets) {
    const table = new TableComparison(sql, target);
    yield* table.readLiveRows(live);
    const into = { table: target.texts, columns: target.columns.map(({ slot }) => slot) };
    const [before, after] = sql.loading(into);
    yield table.printCounts(plan, live) + print(sql.createTexts(target));
    yield print(before) + table.printMissingRows(into) + print(after);
    yield `${sql.dropTemporary} cdk8s_keyed, cdk8s_unkeyed;\n`;
  }
  yield print(program);
}

/** The statements for one table. A row with NULL in its key is known only by its digest. */
class TableComparison {
  private readonly joined: string;
  private readonly digest: string;

  constructor(private readonly sql: Dialect, private readonly target: Target) {
    const isSame = target.key.map((part) => `l.${this.name(part)} ${part.operator} t.${this.name(part)}`);
    this.joined = `${target.past.source} t left join cdk8s_keyed l on ${isSame.join(' and ')}`;
    this.digest = this.digestOf('past');
  }

  public async* readLiveRows(live?: SqlClient): AsyncIterable<string> {
    const { sql, target, target: { key } } = this;
    yield `${sql.createDigests('cdk8s_keyed', target, key)};\n${sql.createDigests('cdk8s_unkeyed', target, [])};\n`;
    if (live !== undefined && this.keepsKeyTypes()) {
      yield* this.transfer(live, 'cdk8s_keyed', key, this.hasKey());
    }
    if (live !== undefined && key.some(({ past }) => past.isNullable)) {
      yield* this.transfer(live, 'cdk8s_unkeyed', [], `not (${this.hasKey()})`);
    }
    yield [...sql.analyze('cdk8s_keyed'), ...sql.analyze('cdk8s_unkeyed')].map(({ run }) => `${run};\n`).join('');
  }

  /** The notes are left out if the live rows are unknown. */
  public printCounts(plan: Plan, live?: SqlClient): string {
    const { sql, target, target: { name, firstRow } } = this;
    const line = (text: string): string => sql.literal(`\n${text}`);
    const lineIf = (count: string, text?: string): string[] =>
      text === undefined ? [] : [`case when ${count} > 0 then ${line(text)} else '' end`];
    const notes = live === undefined || !this.keepsKeyTypes() ? [] : [
      line(note(`${name}: `)), 'missing', `' missing, '`, 'changed', `' with other values'`,
      ...lineIf('changed', noteOnParents(plan, target)), ...lineIf('missing', noteOnTriggers(plan, target)),
    ];
    const start = sql.literal(`insert into cdk8s_counts values (${firstRow}, ${sql.literal(name)}, `);
    return `select concat(${[start, 'changed', `', 0, null, null);'`, ...notes].join(', ')})
      from (select count(case when l.cdk8s_digest <> ${this.digest} then 1 end) as changed,
        count(case when ${this.isMissing()} then 1 end) as missing from ${this.joined}) counts;\n`;
  }

  public printMissingRows(into: Destination): string {
    const values = this.target.columns.map((column) => this.valueOf(column, 'past'));
    return `${this.sql.printing(values, `${this.joined} where ${this.isMissing()}`, into)};\n`;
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
    const into = { table, columns: [...key.map((part) => this.name(part)), 'cdk8s_digest'] };
    const values = key.map((part) => this.valueOf(part, 'live'));
    const query = sql.printing([...values, [this.digestOf('live')]], `${target.live.source} t where ${condition}`);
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
