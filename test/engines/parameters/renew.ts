// Renews the table of a product's parameters from a running server, which is only read. The arguments after the product are its client:
//
//     npm run parameters -- postgresql psql -h localhost -U postgres
//     npm run parameters -- mysql mysql -u root              # 9.7 or newer, with the plugins for Group Replication and cloning
//     npm run parameters -- valkey valkey-cli
//     npm run parameters -- pgbouncer psql -p 6432 pgbouncer
//
// Valkey and PgBouncer list no ranges, so their differences are only printed. RabbitMQ has no such list.
// Review each added name: one that the library's guarantees depend on belongs among the reserved names.
import { execFileSync } from 'child_process';
import { readFileSync, writeFileSync } from 'fs';
import { join } from 'path';
import type { ParameterChecker, Releases } from '../../../lib/engines';
import { MYSQL_PARAMETERS } from '../../../lib/engines/mysql/parameter-check';
import { RELEASES as MYSQL } from '../../../lib/engines/mysql/version';
import { isOfSeries } from '../../../lib/engines/parameter-table';
import { RELEASES as POSTGRESQL, POSTGRESQL_PARAMETERS } from '../../../lib/engines/postgresql';
import { VALKEY_PARAMETERS } from '../../../lib/engines/valkey/parameters';
import { POOLER_PARAMETERS } from '../../../lib/replicated/pooler/parameters';
import { Listed, renewed, writeTable } from './table-writer';

/** Runs the client with further arguments, and returns the columns of each line. */
type Client = (...args: string[]) => string[][];

interface Product {
  readonly checker: ParameterChecker;
  /** Only for a table that is rewritten. */
  readonly releases?: Releases;
  /** A parameter has no `values` if the server doesn't list them. */
  read(client: Client): { version?: string; listed: Listed[] };
}

const PSQL = ['-XAt', '-F', '\t', '-c'];
const PRODUCTS: { [name: string]: Product } = {
  postgresql: {
    checker: POSTGRESQL_PARAMETERS,
    releases: POSTGRESQL,
    read: (client) => ({
      version: client(...PSQL, 'show server_version')[0][0],
      listed: client(...PSQL, `select lower(name), vartype, unit, min_val, max_val, lower(array_to_string(enumvals, '|'))
        from pg_settings where context <> 'internal' and name not like '%.%'`).map(fromPostgresql),
    }),
  },
  mysql: {
    checker: MYSQL_PARAMETERS,
    releases: MYSQL,
    read: (client) => ({
      version: client('-NBe', 'select version()')[0][0],
      listed: client('-NBe', `select variable_name, data_type, min_value, max_value
        from performance_schema.variables_metadata where variable_scope <> 'SESSION_ONLY'`).map(fromMysql),
    }),
  },
  valkey: {
    checker: VALKEY_PARAMETERS,
    read: (client) => ({ listed: Object.keys(JSON.parse(client('--json', 'config', 'get', '*')[0][0])).map((name) => ({ name, values: [] })) }),
  },
  pgbouncer: {
    checker: POOLER_PARAMETERS,
    read: (client) => ({ listed: client(...PSQL, 'show config').map(([name]) => ({ name, values: [] })) }),
  },
};

function fromPostgresql([name, type, unit, min, max, words]: string[]): Listed {
  if (type === 'enum') {
    const keywords = words.replace(/ /g, '+').split('|').filter((word) => !['', 'on', 'off'].includes(word));
    return { name, values: words.split('|').includes('on') ? [...keywords, '<boolean>'] : keywords };
  }
  const format = type === 'bool' ? '<boolean>' : '<string>';
  return { name, values: [min ? `${Number(min)}..${Number(max)}` : format], unit: unit || undefined };
}

/** The list doesn't tell which variables an option file accepts, so only the ranges of known integers are taken from it. */
function fromMysql([name, type, min, max]: string[]): Listed {
  return { name, values: type === 'Integer' && MYSQL_PARAMETERS.has(name) ? [`${min}..${max}`] : [] };
}

function renew(product: string, client: Client): void {
  const { checker, releases, read } = PRODUCTS[product];
  const { version = '', listed } = read(client);
  const series = releases?.seriesOf({ version }) ?? '';
  const settable = listed.filter(({ name }) => checker.reservation(name) === undefined);
  if (releases !== undefined) {
    if (!releases.supported.includes(series)) {
      throw new Error(`the server has version ${version}: add its series to lib/engines/${product}/version.ts first`);
    }
    const file = join(__dirname, `../../../lib/engines/${product}/parameters.ts`);
    const table = writeTable(renewed(checker.definitions, settable.filter(({ values }) => values.length > 0), series, releases.supported));
    writeFileSync(file, readFileSync(file, 'utf8').replace(/(?<= = `\n)[^`]*/, () => table));
  }
  const known = checker.definitions.filter((definition) => isOfSeries(definition, series));
  const without = (all: Listed[], others: Listed[]): string =>
    all.map(({ name }) => name).filter((name) => !others.some((other) => other.name === name)).sort().join(' ') || 'none';
  console.log(`the server lists ${listed.length} parameters`);
  console.log(`neither known nor reserved: ${without(settable, known)}`);
  console.log(`known, but not listed: ${without(known, listed)}`);
}

const [productName, program, ...options] = process.argv.slice(2);
if (!Object.keys(PRODUCTS).includes(productName) || program === undefined) {
  console.error(`usage: npm run parameters -- ${Object.keys(PRODUCTS).join('|')} CLIENT [ARGUMENT]…`);
  process.exit(2);
}
renew(productName, (...args) =>
  execFileSync(program, [...options, ...args], { encoding: 'utf8' }).split('\n').filter(Boolean).map((line) => line.split('\t')));
