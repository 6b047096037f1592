import { readFileSync, readdirSync } from 'fs';
import { join } from 'path';
import type { Input } from './input';
import { Loader, RAN_BEFORE } from './loader';
import { POSTGRESQL_MARKERS, WRITE_MARKER } from './postgresql-markers';

const PROGRAMS = join(__dirname, '../../../programs');
const SUBPACKAGE = 'postgresql/dumps';
/**
 * The first line of its input has the modules and the settings, so it works in the pods of any release. It doesn't wait
 * for threads, which may still read.
 */
const BOOTSTRAP = `import json, os, sys, tempfile
first = json.loads(sys.stdin.buffer.readline())
with tempfile.TemporaryDirectory() as folder:
  for name, text in first.pop('files').items():
    with open(os.path.join(folder, name), 'wb') as file: file.write(text.encode())
  sys.path.insert(0, folder)
  from cdk8s_patterns.postgresql.dumps.load import main
code = main(first, sys.stdin.buffer)
sys.stderr.flush()
os._exit(code)`;
const CANCEL = `select pg_cancel_backend(pid) from pg_stat_activity
  where datname = current_database() and application_name = 'cdk8s-patterns load'`;

/** A program in the primary reads the dump, because only the server's pg_restore can read the custom format. */
export const POSTGRESQL_LOADER: Loader = {
  queryArguments: ['--no-psqlrc', '--quiet', '--no-align', '--tuples-only', '-c', 'set search_path = pg_catalog', '-c'],
  countTables: `select count(*) from pg_class c join pg_namespace n on n.oid = relnamespace, pg_database
    where datname = current_database() and relkind in ('r', 'p', 'v', 'm', 'f')
      and (nspname = 'public' or nspname !~ '^pg_' and pg_has_role(datdba, nspowner, 'usage'))
      and not exists (select from pg_depend where (classid, objid, deptype) = (c.tableoid, c.oid, 'e'))`,
  // Heroku has its extensions in heroku_ext
  warnings: `select format('the app doesn''t find the functions and operators of %s: in shell, run '
      'ALTER EXTENSION %1$I SET SCHEMA public', extname)
    from pg_extension join pg_namespace n on n.oid = extnamespace where extrelocatable and nspname = 'heroku_ext'`,
  advice: [
    [/permission denied to create extension/, 'Add it to extensions of the engine'],
    [/extension ".*" is not available/, 'Use an image that has it, and add it to extensions of the engine. '
      + 'If the app doesn\'t need it, dump with --exclude-extension, and --exclude-schema for its schema'],
    [/password authentication failed/, 'The server doesn\'t have the password of the Secret yet: run status'],
    [/due to lock timeout/, 'A transaction or a dump holds a lock on a table: end it'],
    [/unsupported version .* in file header/, 'The dump is of a newer pg_dump: dump in the plain format'],
    [/max_locks_per_transaction/, 'Raise max_locks_per_transaction in parameters of the engine'],
    [/invalid byte sequence for encoding/, 'The file has another encoding: save it as UTF-8, or begin it with '
      + 'a line such as SET client_encoding = \'WIN1252\';'],
    [/ERROR: .*" already exists/, RAN_BEFORE],
    [/inside a transaction block|unsafe use of new value|pending trigger events/,
      'A load is one transaction: split the file before that statement, or run it in shell after SET ROLE'],
  ],
  markers: POSTGRESQL_MARKERS,
  load(input, { database: { name, owner }, password, replace, hasTables, guard: { stopsAt }, tag, query, run }) {
    const settings = JSON.stringify({
      files: programs(), database: name, owner, password, replace, hasTables, stopsAt, writeMarker: WRITE_MARKER,
    });
    return run({
      command: ['python3', '-IBc', BOOTSTRAP, tag],
      input: framed(`${settings}\n`, input),
      cancel: () => query(CANCEL),
      afterFailure: 'It has either all of the input, or what it had before: repeat the command, which finds out',
    });
  },
};

/**
 * Each chunk follows its length, and an empty one is the last. So a lost connection isn't the end of a script. The
 * digest comes after that.
 */
async function* framed(first: string, { chunks, digest }: Input): AsyncGenerator<Buffer | string> {
  yield first;
  for await (const chunk of chunks) {
    yield* chunk.length === 0 ? [] : [Buffer.concat([Buffer.from(`${chunk.length}\n`), chunk])];
  }
  yield `0\n${digest()}\n`;
}

/** The files as loader.py expects them. */
function programs(): { [file: string]: string } {
  const folder = join(PROGRAMS, 'cdk8s_patterns', SUBPACKAGE);
  const modules = readdirSync(folder).filter((file) => /^[a-z]\w*\.py$/.test(file))
    .map((file) => [`${SUBPACKAGE.replace('/', '.')}.${file}`, readFileSync(join(folder, file), 'utf8')]);
  return { 'cdk8s_patterns.py': readFileSync(join(PROGRAMS, 'loader.py'), 'utf8'), ...Object.fromEntries(modules) };
}
