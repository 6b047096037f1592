import { readFileSync, readdirSync } from 'fs';
import { join } from 'path';
import type { Loader } from './loader';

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
sys.stdout.flush()
os._exit(code)`;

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
  command: () => ['python3', '-IBc', BOOTSTRAP],
  async* input(dump, { database: { name, owner }, password, replace }) {
    yield `${JSON.stringify({ files: programs(), database: name, owner, password, replace })}\n`;
    yield* dump;
  },
  afterFailure: 'It has either all of the dump, or what it had before: look at it',
};

/** The files as loader.py expects them. */
function programs(): { [file: string]: string } {
  const folder = join(PROGRAMS, 'cdk8s_patterns', SUBPACKAGE);
  const modules = readdirSync(folder).filter((file) => /^[a-z]\w*\.py$/.test(file))
    .map((file) => [`${SUBPACKAGE.replace('/', '.')}.${file}`, readFileSync(join(folder, file), 'utf8')]);
  return { 'cdk8s_patterns.py': readFileSync(join(PROGRAMS, 'loader.py'), 'utf8'), ...Object.fromEntries(modules) };
}
