import { createReadStream, fstatSync } from 'fs';
import type { Readable } from 'stream';
import { text } from 'stream/consumers';
import { InputError, Terminal } from '../../terminal';
import { Database, Server, execIn } from '../server';
import { outputOfClient, placeOf, relayed, sqlOf } from '../transfer';
import type { Loader } from './loader';
import { MYSQL_LOADER } from './mysql-loader';
import { POSTGRESQL_LOADER } from './postgresql-loader';

const LOADERS = { postgresql: POSTGRESQL_LOADER, mysql: MYSQL_LOADER };
/** The errors of a dump that the manifests can remove, each with the way out. */
const ADVICE: [error: RegExp, advice: string][] = [
  [/permission denied to create extension|extension ".*" is not available/, 'Add it to extensions of the engine'],
  [/password authentication failed|ERROR 1045/, 'The server doesn\'t have the password of the Secret yet: run status'],
  [/due to lock timeout|ERROR 1205/, 'A transaction or a dump holds a lock on a table: end it'],
  [/unsupported version .* in file header/, 'The dump is of a newer pg_dump: dump in the plain format'],
  [/max_locks_per_transaction/, 'Raise max_locks_per_transaction in parameters of the engine'],
];

/** Loads a dump as the owner of the server's database. Throws unless the server has confirmed all of it. */
export async function load(server: Server, dump: Readable, replace: boolean, warn: Terminal['warn']): Promise<void> {
  const [database, loader] = sqlOf<Loader>(server, 'a load', LOADERS);
  if (server.choices !== undefined) {
    throw new InputError(`${server.name} has several databases, and a load must name its target: `
      + `set --database to one of ${server.choices.join(', ')}`);
  }
  const query = (sql: string): Promise<string> => outputOfClient(server, [...loader.queryArguments, sql]);
  const [count, password] = await Promise.all([query(loader.countTables), passwordOf(server, database)]);
  const tables = count === '1' ? '1 table' : `${count} tables`;
  if (count !== '0' && !replace) {
    throw new InputError(`${placeOf(server)} has ${tables}: `
      + 'add --replace to drop all of its tables, or load into an empty one. '
      + 'To add the tables of an SQL file to them, leave --load out');
  }
  const action = count === '0' ? 'loading into' : `replacing the ${tables} of`;
  warn(`${action} ${placeOf(server)}, as its owner ${database.owner}`);
  const child = server.session.kubectl.start(execIn(server, loader.command(database), '--stdin'), 'pipe');
  const advice = new Set<string>();
  const ended = relayed(child, (line) => {
    warn(line);
    ADVICE.filter(([error]) => error.test(line)).forEach(([, solution]) => advice.add(solution));
  });
  const settings = { database, password, replace, warn, query, preview: previewOf(dump) };
  const feeding = new Feeding(loader.input(dump, settings), child.stdin!);
  const [output] = await Promise.all([text(child.stdout!), ended]);
  // the program may have failed while the dump still waits for its source
  const { error, hasSent } = feeding;
  dump.destroy();
  const result = hasSent ? output.trim().split('\n').pop() : 'unchanged';
  if (result !== 'loaded') {
    const state = result === 'unchanged' ? 'The database has what it had before' : loader.afterFailure;
    throw new InputError([error?.message ?? 'the load has failed', state, ...advice].join('. '));
  }
  const warnings = loader.warnings === undefined ? '' : await query(loader.warnings).catch(() => '');
  warnings.split('\n').filter(Boolean).forEach((line) => warn(`warning: ${line}`));
  warn('Loaded.');
}

/** A read from a position doesn't move the stream. */
function previewOf({ fd }: Readable & { fd?: number }): (() => Readable) | undefined {
  const isFile = typeof fd === 'number' && fstatSync(fd).isFile();
  return isFile ? () => createReadStream('', { fd, start: 0, autoClose: false }) : undefined;
}

/** Writes chunks as fast as their reader takes them, and then closes its input, also after an error. */
class Feeding {
  public hasSent = false;
  public error?: Error;

  constructor(chunks: AsyncIterable<Buffer | string>, input: NodeJS.WritableStream) {
    input.on('error', () => {});
    void this.write(chunks, input).catch((error) => this.error = error).finally(() => input.end());
  }

  private async write(chunks: AsyncIterable<Buffer | string>, input: NodeJS.WritableStream): Promise<void> {
    for await (const chunk of chunks) {
      this.hasSent = true;
      // a reader that has ended has printed its own error
      if (await new Promise((resolve) => input.write(chunk, resolve))) {
        return;
      }
    }
  }
}

/** It goes to the pod through standard input, because the audit log records the arguments of `exec`. */
async function passwordOf({ session: { kubectl, namespace } }: Server, { secretName }: Database): Promise<string> {
  const args = ['get', 'secret', secretName, `--namespace=${namespace}`, '--output=jsonpath={.data.password}'];
  return Buffer.from(await kubectl.run(args), 'base64').toString();
}
