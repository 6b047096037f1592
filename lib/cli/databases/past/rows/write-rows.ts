import { randomBytes } from 'crypto';
import { createInterface } from 'readline';
import { PassThrough, Writable } from 'stream';
import { InputError, Invocation, Terminal, stopAt } from '../../../terminal';
import { stream } from '../../dumps/stream';
import { Server, execIn } from '../../server';
import { placeOf, relayed, sqlOf } from '../../transfer';
import type { Dialect, SqlClient } from './dialect';
import { MYSQL } from './mysql';
import { withNotes } from './notes';
import { POSTGRESQL } from './postgresql';
import { statementsForCopy } from './script';

/** The end of the input may never reach a pod, so a line marks it. */
const STORE = 'LC_ALL=C sed "/^$0\\$/q" > "$1" && [ "$(tail -n 1 "$1")" = "$0" ] && echo stored || echo failed';
const RUN_ONCE = 'exec < "$0" && rm "$0" && exec "$@"';

/** The options of --rows. */
export interface RowsOptions {
  readonly tables: string[];
  readonly withoutTriggers: boolean;
  /** A stream, or the name of a file. */
  readonly output: Writable | string;
}

/** Writes the script that inserts those rows of the copy which the live database no longer has. */
export async function writeRows(
  copy: Server, live: Server | undefined, { output, ...options }: RowsOptions,
  invocation: Pick<Invocation, 'options' | 'warn'>,
): Promise<void> {
  const { warn, options: { allow: allowed = [] } } = invocation;
  const [{ name, owner }, sql] = sqlOf(copy, '--rows', { postgresql: POSTGRESQL, mysql: MYSQL });
  // each of these programs is only a part of the work
  const report = (line: string): unknown => line.startsWith('dumping ') || warn(line);
  const [past, present] = [copy, live].map((server) => server && clientOf(server, sql, report));
  const statements = await statementsForCopy(sql, { ...options, allowed, database: name, owner }, past!, present);
  warn(live ? `comparing the copy with ${live.pod}`
    : `${copy.name} has no primary, so the script gets all rows`);
  const file = await store(copy, statements, warn);
  const program = ['sh', '-c', RUN_ONCE, file, ...copy.client, ...sql.rawOutput];
  await stream(copy, placeOf(copy), program, output, report, (script) =>
    withNotes(script, warn, (harms) => stopAt(invocation, harms)));
}

function clientOf(server: Server, sql: Dialect, warn: Terminal['warn']): SqlClient {
  async function* batches(statements: string): AsyncIterable<string[]> {
    const output = new PassThrough({ encoding: 'utf8' });
    stream(server, placeOf(server), [...server.client, ...sql.rawOutput, sql.execute, statements], output, warn).then(
      () => output.end(),
      () => output.destroy(new InputError(`a query has failed in ${server.pod}, so there is no script`)));
    let rest = '';
    for await (const chunk of output) {
      const lines = (rest + chunk).split('\n');
      rest = lines.pop()!;
      yield* lines.length > 0 ? [lines] : [];
    }
  }
  return {
    batches,
    async query(statements) {
      const all: string[][] = [];
      for await (const lines of batches(statements)) {
        all.push(lines);
      }
      return all.flat().join('\n');
    },
  };
}

/** Writes a text of any size to the volume of the copy, and returns the name of that file. */
async function store(copy: Server, text: AsyncIterable<string>, warn: Terminal['warn']): Promise<string> {
  const id = randomBytes(8).toString('hex');
  const [file, mark] = [`/scratch/rows-${id}.sql`, `-- end of ${id}`];
  const child = copy.session.kubectl.start(execIn(copy, ['sh', '-c', STORE, mark, file], '--stdin'), 'pipe');
  const input = child.stdin!.on('error', () => {});
  const ended = relayed(child, warn);
  const answer = createInterface({ input: child.stdout! })[Symbol.asyncIterator]().next();
  const send = async (): Promise<unknown> => {
    for await (const chunk of text) {
      if (await new Promise((resolve) => input.write(chunk, resolve))) {
        return answer;
      }
    }
    input.write(`${mark}\n`);
    return answer;
  };
  await Promise.race([send(), answer]).finally(() => child.kill());
  await ended;
  if ((await answer).value !== 'stored') {
    throw new InputError(`${copy.pod} hasn't stored the keys of the live rows, so there is no script: try again`);
  }
  return file;
}
