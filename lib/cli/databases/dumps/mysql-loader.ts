import { Readable, pipeline } from 'stream';
import { createGunzip } from 'zlib';
import { InputError } from '../../terminal';
import type { LoadSettings, Loader } from './loader';
import { MysqlScript } from './mysql-script';

/** The first line is the password. With `--binary-mode`, the client runs none of its own commands. */
const AS_OWNER = 'IFS= read -r MYSQL_PWD && export MYSQL_PWD && exec mysql -S /run/mysqld/mysqld.sock "$@"';
const OPTIONS = ['--default-character-set=utf8mb4', '--binary-mode', '--max-allowed-packet=1G', '--skip-column-names'];
/** By their first bytes. */
const COMPRESSIONS = { gzip: '1f8b', zstd: '28b52ffd', xz: 'fd377a58', bzip2: '425a68', lz4: '04224d18' };
const MAGIC_BYTES = 4;
const CHARACTER_SET = `select concat('character set ', default_character_set_name, ' collate ', default_collation_name)
  from information_schema.schemata where schema_name = database()`;
const RUNNING_DUMPS = `select count(*) from performance_schema.session_connect_attrs a
  join performance_schema.threads t using (processlist_id)
  where attr_name = 'program_name' and attr_value = 'mysqldump' and processlist_db = database()`;

/** MySQL can't roll a schema back, so nothing is dropped before a pipe's dump has begun, or a file is checked. */
export const MYSQL_LOADER: Loader = {
  queryArguments: ['--batch', '--skip-column-names', '--execute'],
  countTables: 'select count(*) from information_schema.tables where table_schema = database()',
  command: ({ name, owner }) => ['sh', '-c', AS_OWNER, 'load', ...OPTIONS, `--user=${owner}`, `--database=${name}`],
  async* input(dump, settings) {
    if (settings.replace && settings.preview !== undefined) {
      await checkWhole(settings.preview());
    }
    const script = new MysqlScript();
    let hasStarted = false;
    for await (const lines of linesOf(decompressed(dump))) {
      const text = lines.map((line) => script.adapt(line)).join('');
      if (script.hasBegun && !hasStarted) {
        hasStarted = true;
        yield `${settings.password}\n${settings.replace ? await emptying(settings) : ''}`;
      }
      if (hasStarted) {
        yield Buffer.from(text, 'latin1');
      }
    }
    script.checkEnd();
    const leftOut = [...script.leftOut].filter(Boolean).sort();
    if (leftOut.length > 0) {
      settings.warn(`left out: ${leftOut.join(', ')}`);
    }
    if (script.keyless.length > 0) {
      settings.warn(`added the invisible key my_row_id, which replication needs, to ${script.keyless.join(', ')}`);
    }
    // a dump with --no-autocommit has turned it off
    yield 'COMMIT;\nSELECT \'loaded\';\n';
  },
  afterFailure: 'It may have a part of the dump: load a whole one with --replace',
};

async function checkWhole(dump: Readable): Promise<void> {
  const script = new MysqlScript();
  for await (const lines of linesOf(decompressed(dump))) {
    lines.forEach((line) => script.adapt(line));
  }
  script.checkEnd();
}

/** The privileges of users belong to the name of a database, so they remain. */
async function emptying({ database, query }: LoadSettings): Promise<string> {
  if (await query(RUNNING_DUMPS) !== '0') {
    throw new InputError('this same database is being dumped, and would be lost: '
      + 'check --namespace and --context of both sides');
  }
  const name = `\`${database.name.replace(/`/g, '``')}\``;
  return `SET lock_wait_timeout = 10;\nDROP DATABASE ${name};\n`
    + `CREATE DATABASE IF NOT EXISTS ${name} ${await query(CHARACTER_SET)};\n`
    + `USE ${name};\nSET lock_wait_timeout = DEFAULT;\n`;
}

async function* decompressed(dump: Readable): AsyncGenerator<Buffer> {
  const chunks: AsyncIterableIterator<Buffer> = dump[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  for (let next; head.length < MAGIC_BYTES && !(next = await chunks.next()).done;) {
    head = Buffer.concat([head, next.value]);
  }
  const whole = (async function* () {
    yield head;
    yield* chunks;
  })();
  const [program] = Object.entries(COMPRESSIONS)
    .find(([, magic]) => head.toString('hex', 0, MAGIC_BYTES).startsWith(magic)) ?? [];
  if (program !== undefined && program !== 'gzip') {
    throw new InputError(`the dump is compressed with ${program}: pipe it through ${program} -dc`);
  }
  try {
    yield* program === undefined ? whole : pipeline(whole, createGunzip({ chunkSize: 256 * 1024 }), () => {});
  } catch (error) {
    throw new InputError(`the dump is cut short or damaged: ${(error as Error).message}`);
  }
}

/** Yields the whole lines of each chunk. A last line without its break is passed on only if it is a comment. */
async function* linesOf(chunks: AsyncIterable<Buffer>): AsyncGenerator<string[]> {
  let rest = '';
  for await (const chunk of chunks) {
    const parts = chunk.toString('latin1').split('\n');
    parts[0] = rest + parts[0];
    rest = parts.pop()!;
    yield parts.map((line) => `${line}\n`);
  }
  yield rest === '' ? [] : [`${rest.startsWith('--') ? rest : '--'}\n`];
}
