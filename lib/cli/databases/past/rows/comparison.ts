// The copy compares itself with the keys and digests of the live rows. So the live database is only read once, and the
// script has only the missing rows.
import type { Destination, Dialect, Printed, SqlClient } from './dialect';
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
    yield table.printCounts() + print(sql.createTexts(target));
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
    // the copy may not be able to store a key of another type
    if (live !== undefined && key.every((part) => part.live.type === part.past.type)) {
      yield* this.transfer(live, 'cdk8s_keyed', key, this.hasKey());
    }
    if (live !== undefined && key.some(({ past }) => past.isNullable)) {
      yield* this.transfer(live, 'cdk8s_unkeyed', [], `not (${this.hasKey()})`);
    }
    yield [...sql.analyze('cdk8s_keyed'), ...sql.analyze('cdk8s_unkeyed')].map(({ run }) => `${run};\n`).join('');
  }

  public printCounts(): string {
    const { sql, target: { name, firstRow } } = this;
    const start = sql.literal(`insert into cdk8s_counts values (${firstRow}, ${sql.literal(name)}, `);
    return `select concat(${start}, count(*), ', 0, null, null);') from ${this.joined} `
      + `where l.cdk8s_digest <> ${this.digest};\n`;
  }

  public printMissingRows(into: Destination): string {
    const { sql, target: { columns } } = this;
    const isMissing = `l.cdk8s_digest is null and (${this.hasKey()} `
      + `or not exists (select 1 from cdk8s_unkeyed u where u.cdk8s_digest = ${this.digest}))`;
    const values = columns.map((column) => this.valueOf(column, 'past'));
    return `${sql.printing(values, `${this.joined} where ${isMissing}`, into)};\n`;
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
