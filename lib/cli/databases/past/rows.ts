import { InputError } from '../../terminal';
import { MYSQLDUMP } from '../dumps/dump';
import type { Database, Server } from '../server';
import { outputOfClient, sqlOf } from '../transfer';

/** A table of the copy. `names` are those by which a user may call it. */
export interface Table {
  readonly names: string[];
  /** Its name in SQL. */
  readonly quoted: string;
  /** Whether it has a unique key, by which the rows that still exist are skipped. */
  readonly hasKey: boolean | number;
}

/** How an engine writes a script that inserts only the missing rows, in one transaction, and sets no counter back. */
interface RowWriter {
  /** The arguments of the client that print each table as a line of JSON. */
  readonly listing: string[];
  /** Returns the statements before the rows, the program that writes them, and the statements that end the script. */
  script(database: Database, tables: Table[]): [before: string, program: string[], after: string];
}

const quotedName = (name: string): string => `"${name.replace(/"/g, '""')}"`;

/** The triggers of an app rely on its search path, which pg_dump empties. */
const WITHOUT_SEQUENCES = `
  file=$(mktemp -p /scratch) && trap 'rm -f "$file" "$file.list"' EXIT &&
  pg_dump --format=custom --compress=1 -f "$file" "$@" &&
  pg_restore --list "$file" | grep ' TABLE DATA ' > "$file.list" && pg_restore -L "$file.list" -f - "$file" |
  sed "1,/^SET row_security/{/^SELECT pg_catalog.set_config('search_path'/d;}"`;

const POSTGRESQL: RowWriter = {
  listing: ['-XAtc', `
    select jsonb_build_object('names', array[relname, nspname || '.' || relname],
      'quoted', format('"%s"."%s"', replace(nspname, '"', '""'), replace(relname, '"', '""')),
      'hasKey', exists (select from pg_index where indrelid = c.oid and indisunique and indpred is null))
    from pg_class c join pg_namespace n on n.oid = relnamespace
    where relkind in ('r', 'p') and nspname !~ '^(pg_|information_schema$)'`],
  script: ({ name, owner }, tables) => [
    `\\set ON_ERROR_STOP on\n\\set QUIET on\nBEGIN;\nSET ROLE ${quotedName(owner)};\n`,
    ['env', `PGDATABASE=${name}`, 'bash', '-o', 'pipefail', '-c', WITHOUT_SEQUENCES, 'pg_dump', '--data-only',
      '--column-inserts', '--rows-per-insert=1000', '--on-conflict-do-nothing',
      ...tables.map(({ quoted }) => `--table-and-children=${quoted}`)],
    'SET CONSTRAINTS ALL IMMEDIATE;\n'
      + 'SELECT relname "table", n_tup_ins "inserted" FROM pg_stat_xact_user_tables WHERE n_tup_ins > 0 ORDER BY 1;\n'
      + 'COMMIT;\n',
  ],
};

const MYSQL: RowWriter = {
  listing: ['--batch', '--raw', '--skip-column-names', '-e', `
    select json_object('names', json_array(table_name), 'quoted', sys.quote_identifier(table_name),
      'hasKey', table_name in (
        select table_name from information_schema.statistics where table_schema = database() and non_unique = 0))
    from information_schema.tables where table_schema = database() and table_type = 'BASE TABLE'`],
  script: ({ name }, tables) => [
    'SET NAMES utf8mb4, time_zone = \'+00:00\', sql_mode = \'NO_AUTO_VALUE_ON_ZERO\', foreign_key_checks = off;\n'
      + 'SET TRANSACTION ISOLATION LEVEL REPEATABLE READ;\nSTART TRANSACTION;\n'
      + tables.map(({ quoted }, i) => `SELECT count(*) INTO @before${i} FROM ${quoted};\n`).join(''),
    [...MYSQLDUMP, '--compact', '--no-create-info', '--skip-triggers', '--insert-ignore', '--complete-insert',
      '--hex-blob', '--', name, ...tables.map(({ names }) => names[0])],
    tables.map(({ quoted }, i) => `SELECT count(*) - @before${i} ${quoted} FROM ${quoted};\n`).join('') + 'COMMIT;\n',
  ],
};

/** Only a program that has succeeded is followed by the COMMIT. */
const BETWEEN = 'printf %s "$0" && after=$1 && shift && "$@" && printf %s "$after"';

/** Returns the command that writes a script, which inserts those rows of the tables that the database no longer has. */
export async function rowsCommand(server: Server, given: string[]): Promise<string[]> {
  const [database, writer] = sqlOf(server, '--rows', { postgresql: POSTGRESQL, mysql: MYSQL });
  const listed = await outputOfClient(server, writer.listing);
  const all: Table[] = listed.split('\n').filter(Boolean).map((line) => JSON.parse(line));
  const [before, program, after] = writer.script(database, [...new Set(given.map((name) => tableCalled(name, all)))]);
  return ['sh', '-c', BETWEEN, before, after, ...program];
}

/** Returns the table that a user means, if its rows can be copied back. */
export function tableCalled(name: string, all: Table[]): Table {
  const found = all.filter(({ names }) => names.includes(name));
  if (found.length !== 1) {
    const similar = all.filter(({ names }) => names[0].toLowerCase().includes(name.toLowerCase().slice(0, 4)));
    const offered = (found.length > 1 ? found : similar.length > 0 ? similar : all).slice(0, 10)
      .map(({ names }) => names[found.length > 1 ? 1 : 0]);
    const solution = offered.length > 0 ? `use one such as ${offered.join(', ')}` : 'it had none, so check the time';
    throw new InputError(`--rows must name one table of that time, got '${name}': ${solution}`);
  }
  if (!found[0].hasKey) {
    throw new InputError(`${name} has no unique key, so --rows would insert the rows that it still has again: `
      + 'select the lost ones with --at, and insert those');
  }
  return found[0];
}
