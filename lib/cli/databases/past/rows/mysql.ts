import { randomBytes } from 'crypto';
import { CANARY, Dialect, MARK_LENGTH, Step } from './dialect';
import { MYSQL_CATALOG } from './mysql-catalog';
import { DELIMITER, identifier, isBinary, isRoundedInJson, literal, printedAsLiteral, textOf } from './mysql-syntax';
import { WITHOUT_TRIGGERS, triggerSwitch } from './mysql-triggers';
import { ColumnPair, Plan, Target, storedColumns } from './plan';

/** A value that doesn't fit is an error. Zero is a valid ID, and so are the dates that a lenient app has stored. */
const SETTINGS = 'set names utf8mb4, time_zone = \'+00:00\', autocommit = on, max_execution_time = 0, '
  + 'sql_mode = \'STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES\', innodb_strict_mode = off, '
  + 'sql_safe_updates = off, sql_notes = off, cte_max_recursion_depth = 4294967295;';
/** This error has the SQLSTATE of a warning. As a note, which is no error, it is turned off. */
const DATA_TRUNCATED = 1265;
const SIZE_HINT = 'If the rows exceed group_replication_transaction_size_limit, raise it in parameters of the engine, '
  + 'or name fewer tables.';

const run = (...statements: string[]): Step[] => statements.map((statement) => ({ run: statement }));
const listOf = (columns: { name: string }[]): string => columns.map(({ name }) => identifier(name)).join(', ');

/** The server keeps the type of a number in JSON, but doesn't print it. */
function differs(value: string, text: string, { past, live }: ColumnPair): string {
  return past.type === 'json' && live.type === 'json'
    ? `not (cast(cast(${value} as char) as json) <=> cast(${text} as json))`
    : `not (cast(${textOf(value, live)} as binary) <=> cast(${text} as binary))`;
}

/** The outer join makes each column optional. Without a transaction of REPEATABLE READ, it locks nothing. */
function convert({ values, texts, live, columns }: Target, label: string): Step[] {
  const all = live.columns.map(({ name }) => `t.${identifier(name)}`);
  return run(
    `create temporary table ${values} (cdk8s_no bigint default 0 primary key, cdk8s_row text)
      select ${all.join(', ')} from (select 1) one left join ${live.source} t on false limit 0`,
    `insert into ${values} (cdk8s_no, cdk8s_row, ${listOf(columns)})
      select cdk8s_no, left(${label}, 1000), ${columns.map(({ slot }) => slot).join(', ')} from ${texts}`,
  );
}

/** InnoDB checks a foreign key after each row, which no order of a cycle passes. `checkParents` does that instead. */
function insert({ targets }: Plan): Step[] {
  const inserts = targets.map((target) => `insert into ${target.live.quoted} (${listOf(storedColumns(target))})
    select ${listOf(storedColumns(target))} from ${target.values} order by cdk8s_no`);
  return run('set foreign_key_checks = off, time_zone = default', ...inserts, 'set time_zone = \'+00:00\'');
}

/** SELECT INTO reads without locks, unlike a subquery of SET or UPDATE. */
function statementOf({ run: statement, check, hint = '' }: Step, i: number, all: Step[]): string {
  const setHint = hint === (all[i - 1]?.hint ?? '') ? '' : `set @cdk8s_hint = ${literal(hint)};\n  `;
  return setHint + (statement !== undefined ? `${statement};`
    : `${check} limit 1 into @cdk8s_problem;\n  if @cdk8s_problem is not null then signal sqlstate '45000'; end if;`);
}

/** Only a stored program can catch an error, and add the way on. This one raises none, so that it is dropped. */
function procedureOf(steps: Step[]): string {
  const name = `mysql.cdk8s_patterns_rows_${randomBytes(4).toString('hex')}`;
  // no handler catches the error of a transaction that is too large, so an earlier run may have left it
  return `drop procedure if exists ${name};
delimiter ${DELIMITER}
create procedure ${name}() sql security invoker begin
  declare exit handler for sqlexception, ${DATA_TRUNCATED} begin
    get diagnostics condition 1 @cdk8s_error = message_text;
    rollback;
    set @cdk8s_problem = concat('nothing has changed: ', trim(trailing '.' from coalesce(@cdk8s_problem, @cdk8s_error)),
      '. ', @cdk8s_hint);
  end;
  set @cdk8s_problem = null, @cdk8s_hint = '';
  ${[...steps, { run: 'commit', hint: SIZE_HINT }].map(statementOf).join('\n  ')}
end ${DELIMITER}
delimiter ;
call ${name}();
drop procedure ${name};`;
}

/** Outside of a stored program, only a constraint can fail under a condition. */
const VERDICT = `select @cdk8s_problem as error from dual where @cdk8s_problem is not null;
create temporary table cdk8s_verdict (ok bool primary key, constraint \`all rows or none\` check (ok = 1));
insert into cdk8s_verdict values (@cdk8s_problem is null);`;

/** The temporary tables are in the schema `mysql`, in which the procedure looks for them. */
export const MYSQL: Dialect = {
  rawOutput: ['--batch', '--raw', '--skip-column-names', '--quick', '--binary-mode', '--max-allowed-packet=1G'],
  execute: '--execute',
  settings: SETTINGS,
  allowTemporaryTables: '',
  dropTemporary: 'drop temporary table',
  keyedByNumber: '(primary key (cdk8s_no))',
  parentLock: ' for share',
  triggerCanWriteToItsTable: false,

  catalog: () => MYSQL_CATALOG,
  identifier,
  literal,
  textOf,
  shown: (text, column) => isBinary(column) ? `concat('0x', hex(${text}))` : text,
  printable: (text) => `regexp_replace(${text}, '[[:cntrl:]]', ' ')`,
  joined: (texts, separator) => `concat_ws(${literal(separator)}, ${texts.join(', ')})`,
  markOf: (value, column) => `left(coalesce(sha2(${textOf(value, column)}, 256), repeat('-', 64)), ${MARK_LENGTH})`,
  digestOf(row, columns) {
    // a string that is longer than a packet would become NULL
    const parts = columns.map((column) => {
      const text = textOf(`${row}.${identifier(column.name)}`, column);
      const isLong = /text|blob|json/.test(column.type);
      return `quote(${isLong ? `sha2(${text}, 256)` : isBinary(column) ? `hex(${text})` : text})`;
    });
    return `left(sha2(concat(${parts.join(', ')}), 256), 16)`;
  },
  differs,
  isRounded: (value, { type }) => type === 'json' ? isRoundedInJson(value) : undefined,
  insertNew: (table, column, query) =>
    `insert into ${table} ${query} on duplicate key update ${table}.${column} = ${table}.${column}`,
  analyze: () => [],

  createDigests(name, { past, key }, columns) {
    const parts = key.map((part) => `${identifier(part.name)}${part.prefix ? `(${part.prefix})` : ''}`);
    return `create temporary table ${name} (cdk8s_digest char(16) default '', cdk8s_marks text, `
      + `primary key (${columns.length > 0 ? parts.join(', ') : 'cdk8s_digest'}))`
      + (columns.length > 0 ? ` select ${listOf(columns)} from ${past.source} limit 0` : '');
  },
  printing(values, from, into) {
    const literals = values.map(([text, column]) => printedAsLiteral(text, column)).join(', \', \', ');
    const [before, after] = into ? [`insert into ${into.table} values (null, `, ');'] : ['(', ')'];
    return `select concat(${literal(before)}, ${literals}, ${literal(after)}) from ${from}`;
  },
  batch: ({ table, columns }, lines) => `insert ignore into ${table} (${columns.join(', ')}) values ${lines.join()};\n`,
  loading: () => ['', ''],

  header: `${SETTINGS}\nset @cdk8s_database = database(), transaction_isolation = 'READ-COMMITTED';\nuse mysql;`,
  createTexts({ texts, columns, firstRow }) {
    const slots = columns.map(({ slot, past }) => `${slot} ${isBinary(past) ? 'longblob' : 'longtext'}`);
    return `create temporary table ${texts} (cdk8s_no bigint auto_increment primary key, ${slots.join(', ')}) `
      + `auto_increment = ${firstRow} character set utf8mb4;`;
  },
  convert,
  // the counts need one snapshot
  begin: ({ withoutTriggers }) => run(
    ...withoutTriggers ? [`set ${WITHOUT_TRIGGERS} = true`] : [],
    'set session transaction isolation level repeatable read',
    'start transaction',
  ),
  insert,
  count: ({ live, firstRow }, column) => run(`select count(*) from ${live.source} into @cdk8s_count`,
    `update cdk8s_counts set ${column} = @cdk8s_count where cdk8s_no = ${firstRow}`),
  // InnoDB raises them with each insert
  raiseCounters: () => [],
  async program(plan, steps, results, live) {
    const { database } = plan;
    const checks: Step[] = [
      {
        check: `select ${literal(CANARY.problem)} from dual
          where hex('${CANARY.text}') <> '${CANARY.hex.toUpperCase()}'`,
        hint: CANARY.hint,
      },
      {
        check: `select ${literal(`this script is for the database ${database}`)} from dual `
          + `where not @cdk8s_database <=> ${literal(database)}`,
        hint: `Add --database ${database}.`,
      },
    ];
    const { off, on } = plan.withoutTriggers ? await triggerSwitch(plan, live) : { off: '', on: '' };
    const inDatabase = (statements: string): string[] =>
      statements === '' ? [] : [`use ${identifier(database)};`, statements, SETTINGS, 'use mysql;'];
    return [
      ...inDatabase(off), procedureOf([...checks, ...steps]), ...inDatabase(on), VERDICT, results,
      `set foreign_key_checks = default, ${WITHOUT_TRIGGERS} = null;\nuse ${identifier(database)};`,
    ].join('\n');
  },
};
