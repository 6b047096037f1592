import { parseArgs } from 'util';
import { listed } from '../../../analysis/updates';
import { Invocation, stopAt } from '../../terminal';
import { asRoot } from '../clients';
import { identifier, isRoundedFloat, isRoundedInJson, literal } from '../past/rows/mysql-syntax';
import type { Server } from '../server';
import { outputOfClient } from '../transfer';

/** With GTIDs, the dump would turn the binary log off, which a group refuses. */
export const MYSQLDUMP = [
  ...asRoot('mysqldump'), '--single-transaction', '--set-gtid-purged=OFF', '--no-tablespaces',
  '--max-allowed-packet=1G',
];
/** The options of mysqldump whose value can be the next word, which then is no table. */
const WITH_VALUE = [
  'where', 'ignore-error', 'compatible', 'default-character-set', 'max-allowed-packet',
  'net-buffer-length', 'init-command', 'init-command-add', 'mysqld-long-query-time', 'output-as-version',
];
const OPTIONS = {
  ...Object.fromEntries(WITH_VALUE.map((name) => [name, { type: 'string' as const }])),
  'where': { type: 'string', short: 'w' },
  'ignore-table': { type: 'string', multiple: true },
  'databases': { type: 'boolean', short: 'B' },
  'no-create-info': { type: 'boolean', short: 't' },
  'no-data': { type: 'boolean', short: 'd' },
} as const;
/** So many statements fit into one argument of a program. */
const SEARCHES_AT_ONCE = 50;
/** A search may read whole tables, as the dump does. */
const SEARCH_SECONDS = 24 * 3600;
/** A FLOAT with a scale is printed with all of its digits. */
const INEXACT = `select json_array(concat(data_type), table_name, column_name) from information_schema.columns
    join information_schema.tables using (table_schema, table_name)
    where table_schema = database() and table_type = 'BASE TABLE' and generation_expression = ''
      and (data_type = 'float' and numeric_scale is null or data_type = 'json')
  union all select json_array('event', event_name) from information_schema.events
    where event_schema = database() and status not in ('ENABLED', 'DISABLED')`;

/** The part of a database that the arguments of mysqldump select. */
export interface Selection {
  /** Without any, it is all tables. */
  readonly tables: string[];
  /** The tables that are left out, each with its database. */
  readonly ignored: string[];
  /** What a row must meet, in SQL. */
  readonly condition: string;
  readonly hasRows: boolean;
  /** Whether routines and events belong to it. mysqldump would add all of them even to a single table. */
  readonly hasPrograms: boolean;
}

/** Reads the user's arguments as mysqldump does, for which `_` and `-` are the same in an option. */
export function selectionOf(given: string[]): Selection {
  const args = given.map((word) => word.replace(/^--[\w-]+/, (name) => name.replace(/_/g, '-')));
  const parsed = parseArgs({ args, options: OPTIONS, strict: false });
  const values: { [name: string]: unknown } = parsed.values;
  const tables = values.databases && !values.tables ? [] : parsed.positionals;
  return {
    tables,
    ignored: values['ignore-table'] as string[] | undefined ?? [],
    // mysqldump appends the text to its query, so that may go on with other clauses
    condition: typeof values.where === 'string' && !/\b(limit|order)\b/i.test(values.where) ? values.where : 'true',
    hasRows: !values['no-data'],
    hasPrograms: tables.length === 0 && !values['no-create-info'],
  };
}

/** Returns the command that dumps what the arguments select. Stops if it would change a value. */
export async function mysqlDumper(
  server: Server, args: string[], invocation: Pick<Invocation, 'options' | 'warn'>,
): Promise<string[]> {
  const [{ tables, ignored, condition, hasRows, hasPrograms }, { warn }] = [selectionOf(args), invocation];
  const query = async (sql: string): Promise<string[]> =>
    (await outputOfClient(server, ['--batch', '--raw', '--skip-column-names', '--execute', sql], SEARCH_SECONDS))
      .split('\n').filter(Boolean);
  const found: string[][] = (await query(INEXACT)).map((line) => JSON.parse(line));
  const events = found.filter(([kind]) => kind === 'event').map(([, name]) => name);
  const isDumped = (table: string): boolean => hasRows && (tables.length === 0 || tables.includes(table))
    && !ignored.includes(`${server.database!.name}.${table}`);
  const searches = found.filter(([kind, table]) => kind !== 'event' && isDumped(table)).map(([type, table, column]) =>
    `select ${literal(`${table}.${column}`)} from ${identifier(table)}
      where (${condition}) and ${(type === 'json' ? isRoundedInJson : isRoundedFloat)(identifier(column))} limit 1;`);
  const rounded: string[] = [];
  for (let i = 0; i < searches.length; i += SEARCHES_AT_ONCE) {
    rounded.push(...await query(searches.slice(i, i + SEARCHES_AT_ONCE).join('\n')));
  }
  const message = `a dump would round values of ${listed(rounded)}, as it keeps 6 digits of a FLOAT, and those of a `
    + 'DOUBLE inside of JSON: use a backup, which is exact, or change a FLOAT to DOUBLE, and such a number to a string';
  stopAt(invocation, rounded.length > 0 ? [{ id: 'changed-values', message }] : []);
  if (hasPrograms && events.length > 0) {
    warn(`warning: the dump has the events ${listed(events)} as a replica has them, which is disabled: `
      + 'after a load, run ALTER EVENT with ENABLE or DISABLE');
  }
  return [...MYSQLDUMP, ...hasPrograms ? ['--routines', '--events'] : [], server.database!.name, ...args];
}
