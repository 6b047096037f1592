import { parseArgs } from 'util';
import { listed } from '../../../analysis/updates';
import { asRoot } from '../clients';
import type { Server } from '../server';
import { outputOfClient } from '../transfer';

/** With GTIDs, the dump would turn the binary log off, which a group refuses. */
export const MYSQLDUMP = [
  ...asRoot('mysqldump'), '--single-transaction', '--set-gtid-purged=OFF', '--no-tablespaces',
  '--max-allowed-packet=1G',
];
/** The options of mysqldump whose value can be the next word, which then is no table. */
const WITH_VALUE = [
  'where', 'ignore-table', 'ignore-error', 'compatible', 'default-character-set', 'max-allowed-packet',
  'net-buffer-length', 'init-command', 'init-command-add', 'mysqld-long-query-time', 'output-as-version',
];
const OPTIONS = {
  ...Object.fromEntries(WITH_VALUE.map((name) => [name, { type: 'string' as const }])),
  'where': { type: 'string', short: 'w' },
  'databases': { type: 'boolean', short: 'B' },
  'no-create-info': { type: 'boolean', short: 't' },
  'no-data': { type: 'boolean', short: 'd' },
} as const;
/** A FLOAT with a scale is printed with all of its digits. */
const INEXACT = `select json_array('float', table_name, column_name) from information_schema.columns
    join information_schema.tables using (table_schema, table_name)
    where table_schema = database() and table_type = 'BASE TABLE' and data_type = 'float' and numeric_scale is null
  union all select json_array('event', event_name) from information_schema.events
    where event_schema = database() and status not in ('ENABLED', 'DISABLED')`;

/** The part of a database that the arguments of mysqldump select. */
export interface Selection {
  /** Without any, it is all tables. */
  readonly tables: string[];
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
  return { tables, hasRows: !values['no-data'], hasPrograms: tables.length === 0 && !values['no-create-info'] };
}

/** Returns the command that dumps what the arguments select, and warns of the values that it can't keep. */
export async function mysqlDumper(server: Server, args: string[], warn: (line: string) => void): Promise<string[]> {
  const { tables, hasRows, hasPrograms } = selectionOf(args);
  const output = await outputOfClient(server, ['--batch', '--raw', '--skip-column-names', '--execute', INEXACT]);
  const found: string[][] = output.split('\n').filter(Boolean).map((line) => JSON.parse(line));
  const floats = found.filter(([kind, table]) => kind === 'float' && (tables.length === 0 || tables.includes(table)));
  const events = found.filter(([kind]) => kind === 'event').map(([, name]) => name);
  if (hasRows && floats.length > 0) {
    const columns = floats.map(([, table, column]) => `${table}.${column}`);
    warn(`warning: mysqldump rounds a FLOAT to 6 digits, so the values of ${listed(columns)} may not be exact: `
      + 'a DOUBLE keeps all digits');
  }
  if (hasPrograms && events.length > 0) {
    warn(`warning: the dump has the events ${listed(events)} as a replica has them, which is disabled: `
      + 'after a load, run ALTER EVENT with ENABLE or DISABLE');
  }
  return [...MYSQLDUMP, ...hasPrograms ? ['--routines', '--events'] : [], server.database!.name, ...args];
}
