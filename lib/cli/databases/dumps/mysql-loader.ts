import { randomBytes } from 'crypto';
import { pipeline } from 'stream';
import { createGunzip } from 'zlib';
import { InputError } from '../../terminal';
import type { Input } from './input';
import { LoadProgram, LoadSettings, Loader, RAN_BEFORE } from './loader';
import { MYSQL_MARKERS } from './mysql-markers';
import { LOAD_BESIDE, REHEARSE, RUN_IN_PLACE } from './mysql-programs';
import { MysqlScript } from './mysql-script';
import { limited } from './mysql-splitter';
import { withSpool } from './spool';

const BUFFER_BYTES = 256 * 1024;
const RUNNING_DUMPS = `select count(*) from performance_schema.session_connect_attrs a
  join performance_schema.threads t using (processlist_id)
  where attr_name = 'program_name' and attr_value = 'mysqldump' and processlist_db = database()`;
const IS_TEMPORARY = 'user regexp \'^cdk8s_patterns_load_\'';

type Program = Pick<LoadProgram, 'command' | 'input' | 'cancel'>;

/** Returns the query that prints a KILL for sessions of a load. Apart from root, only these use the socket. */
function killing(condition: string): string {
  return `select concat('kill ', id, ';') from performance_schema.processlist
    join performance_schema.session_connect_attrs on processlist_id = id
    where attr_name = 'program_name' and attr_value = 'mysql' and host = 'localhost' and user <> 'root'
      and ${condition} union all select 'do 1'`;
}

/** MySQL can't roll a schema back, so the app's database is touched only after the input has worked in another one. */
export const MYSQL_LOADER: Loader = {
  queryArguments: ['--batch', '--skip-column-names', '--execute'],
  countTables: 'select count(*) from information_schema.tables where table_schema = database()',
  warnings: `select concat('the event ', event_name, ' is disabled, as on a replica: run ALTER EVENT with ENABLE')
    from information_schema.events where event_schema = database() and status not in ('ENABLED', 'DISABLED')`,
  advice: [
    [/^ERROR 1045/, 'The server doesn\'t have the password of the Secret yet: run status'],
    [/^ERROR 1205/, 'A transaction or a dump holds a lock on a table: end it'],
    [/^ERROR (1044|1142|1143|1227)/, 'A load has only the privileges of the owner: remove that statement, '
      + 'or the name of a database in it'],
    [/^ERROR (1197|3100)/, 'A transaction is too large for the group: split the statement or the script, '
      + 'or raise group_replication_transaction_size_limit in parameters of the engine'],
    [/^ERROR 1273/, 'MySQL lacks that collation: replace it in the file by one of SHOW COLLATION'],
    [/^ERROR 3098/, 'The group needs a primary key in that table: add one'],
    [/^ERROR (3758|3763|3770|3814)/, 'If that function is MD5() or SHA1(), which 9.7 refuses in the definition of a '
      + 'table: use SHA2() there, or load into MysqlVersion.V8_4'],
    [/^ERROR 6125/, 'A foreign key refers to columns without a unique key: add one, '
      + 'or set restrict_fk_on_non_standard_key to OFF in parameters of the engine'],
    [/^ERROR (1050|1060|1061)/, RAN_BEFORE],
    [/^ERROR 1064/, 'MySQL doesn\'t have that syntax: change the statement in that line of the file'],
    [/^ERROR .*cdk8s_patterns_load_/, 'The database that the error names was the temporary one of the load'],
    [/^ERROR 1067/, 'If that default is a zero date, begin the file with SET sql_mode = \'\';'],
    [/^(?!ERROR 3507).*Incorrect string value/,
      'The file has another encoding than it declares, or than UTF-8: convert it'],
  ],
  markers: MYSQL_MARKERS,
  async load(input, settings) {
    const isInPlace = settings.hasTables && !settings.replace;
    const script = new MysqlScript(settings.database.name, isInPlace, (id, detail) => settings.guard.found(id, detail));
    await (isInPlace ? runInPlace(script, input, settings) : loadBeside(script, input, settings));
    script.notes.forEach((line) => settings.warn(line));
  },
};

async function loadBeside(script: MysqlScript, input: Input, settings: LoadSettings): Promise<void> {
  if (settings.replace && await settings.query(RUNNING_DUMPS) !== '0') {
    throw new InputError('this same database is being dumped, and would lose its latest writes: '
      + 'check --namespace and --context of both sides');
  }
  await settings.run({
    ...programOf(LOAD_BESIDE, adapted(script, input), settings),
    afterFailure: 'It has what it had before, unless the load had all of the input and has continued in the pod: '
      + 'repeat the command, which finds out',
  });
}

/** All of the script is read before it runs, and it may run twice, so it waits in a temporary file. */
function runInPlace(script: MysqlScript, input: Input, settings: LoadSettings): Promise<void> {
  return withSpool(adapted(script, input), async (content) => {
    if (script.commits || (script.isLenient && settings.guard.stopsAt.includes('changed-values'))) {
      settings.warn(`MySQL ${script.commits ? 'can\'t undo all statements' : 'may change values'} of this script, `
        + 'so it first runs on empty copies of the tables');
      await settings.run({
        ...programOf(REHEARSE, content(), settings),
        isRehearsal: true,
        afterFailure: 'The database has what it had before',
        advice: 'If the only cause is that the copies have no rows, pipe the script into shell',
      });
    }
    await settings.run({
      ...programOf(RUN_IN_PLACE, content(), settings, input.digest(), script.commits ? 'commits' : ''),
      afterFailure: script.commits
        ? 'MySQL has kept what the script did up to its last change of the schema before that line: look at it'
        : 'The script is one transaction, so after the error of a statement, the database has what it had before. '
          + 'After a lost connection, repeat the command',
    });
  });
}

function programOf(text: string, sql: AsyncIterable<Buffer>, settings: LoadSettings, ...more: string[]): Program {
  const { database: { name, owner }, password, replace, guard, tag, query } = settings;
  const exact = guard.stopsAt.includes('changed-values') ? 'exact' : '';
  const keepsRows = guard.stopsAt.includes('emptied-tables') ? 'keep' : '';
  const quoted = `\`${name.replace(/`/g, '``')}\``;
  const inGrants = quoted.replace(/_/g, '\\_');
  return {
    command: [
      'sh', '-c', text, tag, name, owner, quoted, inGrants, replace ? `drop database ${quoted}` : '', exact,
      keepsRows, ...more,
    ],
    input: (async function* () {
      // a policy for passwords may require all kinds of characters
      yield `${password}\nAa1-${randomBytes(14).toString('hex')}\n`;
      yield* sql;
    })(),
    // after a move of the tables, the owner's session must still create the views
    cancel: async () => query(await query(killing(text === RUN_IN_PLACE ? 'true' : IS_TEMPORARY))),
  };
}

/** Yields the SQL for the client, whose last statements follow only an input that is whole. */
export async function* adapted(script: MysqlScript, { chunks, compressions, digest }: Input): AsyncGenerator<Buffer> {
  let rest = '';
  let hasReturns: boolean | undefined;
  const adapt = (lines: string): string => {
    const isFirst = hasReturns === undefined;
    // the client also reads a file of Windows in this way, unless it is in the binary mode
    hasReturns ??= /^[^\n]*\r\n/.test(lines);
    const text = hasReturns ? lines.replace(/\r\n/g, '\n') : lines;
    return script.adapt(isFirst ? text.replace(/^\xef\xbb\xbf/, '') : text);
  };
  for await (const chunk of decompressed(chunks, compressions)) {
    const end = chunk.lastIndexOf('\n') + 1;
    if (end > 0) {
      yield Buffer.from(adapt(rest + chunk.toString('latin1', 0, end)), 'latin1');
    }
    rest = limited((end > 0 ? '' : rest) + chunk.toString('latin1', end));
  }
  yield Buffer.from(adapt(`${rest}\n`) + script.end(digest()), 'latin1');
}

async function* decompressed(chunks: AsyncIterable<Buffer>, times: number): AsyncGenerator<Buffer> {
  try {
    yield* times === 0 ? chunks
      : pipeline(decompressed(chunks, times - 1), createGunzip({ chunkSize: BUFFER_BYTES }), () => {});
  } catch (error) {
    throw new InputError(`the input is cut short or damaged: ${(error as Error).message}`);
  }
}
