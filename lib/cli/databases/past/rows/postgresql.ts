import { CANARY, Dialect, MARK_LENGTH, Step } from './dialect';
import { Plan, Target, storedColumns } from './plan';
import { postgresqlCatalog } from './postgresql-catalog';
import { SCHEMA_HINT } from './steps';

const SETTINGS = [
  'client_encoding = UTF8', 'standard_conforming_strings = on', 'datestyle = ISO', 'intervalstyle = postgres',
  'timezone = UTC', 'extra_float_digits = 3', 'bytea_output = hex', 'search_path = pg_catalog', 'jit = off',
  'statement_timeout = 0', 'idle_in_transaction_session_timeout = 0',
].map((setting) => `set ${setting};`).join(' ');

const identifier = (name: string): string => `"${name.replace(/"/g, '""')}"`;
const literal = (text: string): string => `'${text.replace(/'/g, '\'\'')}'`;
const run = (...statements: string[]): Step[] => statements.map((statement) => ({ run: statement }));

/** Returns a dollar-quoted string, whose tag isn't in its content. */
function dollarQuoted(text: string, tag = 'rows'): string {
  return text.includes(`$${tag}`) ? dollarQuoted(text, `${tag}_`) : `$${tag}$\n${text}\n$${tag}$`;
}

/** Foreign keys are checked at the end of a statement. The tables are filled in the order in which they are read. */
function insertAll({ targets }: Plan): string {
  const inserts = targets.map((target, i) => {
    const columns = storedColumns(target).map(({ name }) => identifier(name)).join(', ');
    return `i${i} as (insert into ${target.live.quoted} (${columns}) overriding system value
      select ${columns} from ${target.values} order by cdk8s_no returning 1)`;
  });
  const counts = targets.map((_, i) => `(select count(*) from i${i})`);
  return `with ${inserts.join(',\n    ')}\n    select ${counts.join(' + ')} into cdk8s_count`;
}

/** Triggers run as they do for the app: as the owner, with its search path, and in the server's time zone. */
function insert(plan: Plan): Step[] {
  const { owner, targets, withoutTriggers } = plan;
  const asOwner = [
    `grant select on ${targets.map(({ values }) => values).join(', ')} to ${identifier(owner)}`,
    `set local role ${identifier(owner)}`,
  ];
  const searchPath = `select substr(setting, 13) from pg_db_role_setting, unnest(setconfig) setting
    where setting like 'search_path=%' and setrole = (select oid from pg_roles where rolname = ${literal(owner)})
      and setdatabase in (0, (select oid from pg_database where datname = current_database()))
    order by setdatabase desc limit 1`;
  return run(
    ...withoutTriggers ? ['set local session_replication_role = replica'] : [],
    `perform set_config('search_path', coalesce((${searchPath}), cdk8s_path), true)`,
    'set local timezone to default',
    ...targets.every(({ live }) => live.isOpenToOwner) ? asOwner : [],
    insertAll(plan),
    'set constraints all immediate',
    'reset role',
    'set local timezone = \'UTC\'',
    'set local search_path = pg_catalog',
  );
}

/** A sequence isn't rolled back, so this comes last. The skipped rows keep their IDs too. */
function raiseCounters({ columns, texts }: Target): Step[] {
  return columns.filter(({ live }) => live.sequence).map(({ slot, live: { sequence } }) => ({
    run: `perform setval(${literal(sequence!)}, greatest(highest, nextval(${literal(sequence!)})))
      from (select max(${slot}::numeric)::bigint as highest from ${texts}) x, ${sequence} s
      where highest >= s.last_value + s.is_called::int`,
  }));
}

function statementOf({ run: statement, check, hint = '' }: Step, i: number, all: Step[]): string {
  const setHint = hint === (all[i - 1]?.hint ?? '') ? '' : `cdk8s_hint := ${literal(hint)};\n  `;
  return setHint + (statement !== undefined ? `${statement};`
    : `cdk8s_problem := (${check} limit 1);\n  if cdk8s_problem is not null then raise '%', cdk8s_problem; end if;`);
}

/** The script is one transaction of psql, with its steps in one block, whose handler adds the way on to any error. */
export const POSTGRESQL: Dialect = {
  rawOutput: ['--no-psqlrc', '--quiet', '--no-align', '--tuples-only', '--set=ON_ERROR_STOP=1'],
  execute: '--command',
  settings: SETTINGS,
  allowTemporaryTables: 'set default_transaction_read_only = off;',
  dropTemporary: 'drop table',
  keyedByNumber: 'as',
  parentLock: ' for key share',
  triggerCanWriteToItsTable: true,

  catalog: (owner) => postgresqlCatalog(literal(owner)),
  identifier,
  literal,
  textOf: (value) => `${value}::text`,
  shown: (text) => text,
  printable: (text) => `regexp_replace(${text} collate "C", '[\\x01-\\x1f\\x7f-\\x9f]', ' ', 'g')`,
  // a function takes at most 100 arguments
  joined: (texts, separator) => `array_to_string(array[${texts.join(', ')}], ${literal(separator)})`,
  markOf: (value) => `right(to_hex(hashtextextended(quote_nullable(${value}::text collate "C"), 0)), ${MARK_LENGTH})`,
  digestOf: (row, columns) =>
    `hashtextextended(row(${columns.map(({ name }) => `${row}.${identifier(name)}::text`).join(', ')})::text, 0)`,
  differs: (value, text) => `${value}::text collate "C" is distinct from ${text}`,
  isRounded: () => undefined,
  insertNew: (table, _, query) => `insert into ${table} ${query} on conflict do nothing`,
  analyze: (table) => run(`analyze ${table}`),

  createDigests: (name, { past }, columns) => `create temporary table ${name} as select `
    + `${columns.map((column) => `${identifier(column.name)}, `).join('')}0::bigint as cdk8s_digest, `
    + `null::text as cdk8s_marks from ${past.source} with no data`,
  printing: (values, from) => `copy (select ${values.map(([text]) => text).join(', ')} from ${from}) to stdout`,
  batch(into, lines) {
    const [before, after] = this.loading(into);
    return [before, ...lines, after, ''].join('\n');
  },
  loading: ({ table, columns }) => [`copy ${table} (${columns.join(', ')}) from stdin;`, '\\.'],

  header: [
    '\\set ON_ERROR_STOP on', '\\set QUIET on', '\\set SHOW_CONTEXT never', SETTINGS,
    'begin isolation level read committed, read write;', 'discard temp;',
  ].join('\n'),
  createTexts: ({ texts, columns, firstRow }) => `create temporary table ${texts} (cdk8s_no bigint generated always `
    + `as identity (start with ${firstRow}) primary key, ${columns.map(({ slot }) => `${slot} text`).join(', ')});`,
  convert({ values, texts, live, columns, name }, label) {
    const converted = columns.map((column) => `${column.slot}::${column.live.type}`);
    return [
      // the error of a conversion doesn't name its column
      ...columns.map((column, i) => ({
        run: `perform count(${converted[i]}) from ${texts}`,
        hint: `The column ${column.name} of ${name} doesn't take a value of the past. ${SCHEMA_HINT}`,
      })),
      ...run(`create temporary table ${values} as select 0::bigint as cdk8s_no, '' as cdk8s_row, * `
        + `from ${live.source} with no data`),
      ...run(`insert into ${values} (cdk8s_no, cdk8s_row, ${columns.map((one) => identifier(one.name)).join(', ')})
        select cdk8s_no, ${label}, ${converted.join(', ')} from ${texts}`),
    ];
  },
  begin: () => [],
  insert,
  count: ({ live, firstRow }, column) => run(`update cdk8s_counts set ${column} = (
      select sum(pg_stat_get_xact_tuples_inserted(oid) - pg_stat_get_xact_tuples_deleted(oid))
      from (select ${literal(live.quoted)}::regclass as oid
        union select relid from pg_partition_tree(${literal(live.quoted)})) tables) where cdk8s_no = ${firstRow}`),
  raiseCounters,
  async program({ database }, steps, results) {
    const checks: Step[] = [
      {
        check: `select ${literal(CANARY.problem)} where convert_to('${CANARY.text}', 'UTF8') <> '\\x${CANARY.hex}'`,
        hint: CANARY.hint,
      },
      {
        check: `select ${literal(`this script is for the database ${database}`)} `
          + `where current_database() <> ${literal(database)}`,
        hint: `Add --database ${database}.`,
      },
    ];
    return `do ${dollarQuoted(`#variable_conflict use_column
declare
  cdk8s_hint text; cdk8s_problem text; cdk8s_detail text; cdk8s_count bigint;
  cdk8s_path text := (select reset_val from pg_settings where name = 'search_path');
begin
  ${[...checks, ...steps].map(statementOf).join('\n  ')}
exception when others then
  get stacked diagnostics cdk8s_detail = pg_exception_detail;
  raise 'nothing has changed: %',
    concat_ws('. ', sqlerrm, nullif(rtrim(cdk8s_detail, '.'), ''), nullif(cdk8s_hint, ''));
end`)};\ncommit;\n${results}`;
  },
};
