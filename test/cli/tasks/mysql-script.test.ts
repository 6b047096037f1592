import { Readable } from 'stream';
import { buffer } from 'stream/consumers';
import { gzipSync } from 'zlib';
import * as fc from 'fast-check';
import { adapted } from '../../../lib/cli/databases/dumps/mysql-loader';
import { COMMITTING, LOADED, MysqlScript } from '../../../lib/cli/databases/dumps/mysql-script';
import { runs } from '../../sweep';

const HEADER = '-- MySQL dump 10.13\n-- Host: localhost    Database: old\n';
const TRAILER = '-- Dump completed on 2027-01-01\n';
const END = `\nDELIMITER ;\nSELECT '${COMMITTING}';\nCOMMIT;\nSELECT '${LOADED} 0f';\n`;
const ROW_ID = ', `my_row_id` bigint unsigned NOT NULL AUTO_INCREMENT INVISIBLE, UNIQUE KEY (`my_row_id`)';

/** Returns what MySQL's client gets before the end. */
async function sent(given: string | Buffer, size = 1000, script = new MysqlScript('shop', false)): Promise<string> {
  const bytes = typeof given === 'string' ? Buffer.from(given, 'latin1') : given;
  const length = Math.ceil(bytes.length / size);
  const chunks = Readable.from(Array.from({ length }, (_, i) => bytes.subarray(i * size, (i + 1) * size)));
  const compressions = typeof given === 'string' ? 0 : 1;
  const input = { kind: 'dump' as const, hasHeader: true, chunks, compressions, digest: () => '0f' };
  const text = (await buffer(Readable.from(adapted(script, input)))).toString('latin1');
  expect(text.endsWith(END)).toBe(true);
  return text.slice(0, -END.length);
}

const table = (items: string, options = ''): string => `CREATE TABLE t (id int PRIMARY KEY, ${items})${options};`;
const GENERATED = 'CREATE TABLE t (id serial, h int INVISIBLE, g text AS (concat(id, 1)) STORED, n text);';
const BODY = 'DELIMITER ;;\nCREATE PROCEDURE p() BEGIN USE old; CREATE TABLE old.t (a int); COMMIT; END;;\nDELIMITER ;';

test.each([
  ['SET @@SESSION.SQL_LOG_BIN= 0;\nSET @@GLOBAL.GTID_PURGED=/*!80000 \'+\'*/ \'a:1,\nb:1\';\nSET a = 1;', 'SET a = 1;'],
  ['/*!40000 DROP DATABASE IF EXISTS `old`*/;\nCREATE DATABASE `old`;\nUSE `old`;\nuse old;', ''],
  ['SET @OLD_AUTOCOMMIT=@@AUTOCOMMIT, @@AUTOCOMMIT=0;\nLOCK TABLES t WRITE;\nSET AUTOCOMMIT=@OLD_AUTOCOMMIT;', ''],
  ['/*M!999999\\- enable the sandbox mode */\n/*M!100616 SET NOTE_VERBOSITY=0 */;', ''],
  ['/*!50001 CREATE */\n/*!50013 DEFINER=`a b`@`%` SQL SECURITY DEFINER */ /*!50001 VIEW v AS select 1 */;',
    '/*!50001 CREATE */ /*!50013 SQL SECURITY DEFINER */ /*!50001 VIEW v AS select 1 */;'],
  ['CREATE DEFINER=`a`@`%` TRIGGER `old`.`a` BEFORE INSERT ON old.t FOR EACH ROW DO old.f();',
    'CREATE TRIGGER `a` BEFORE INSERT ON t FOR EACH ROW DO old.f();'],
  ['CREATE VIEW v AS select old.t.a, old.b, old.f() from (old.t join shop.u old) join other.v;',
    'CREATE VIEW v AS select t.a, old.b, f() from (t join u old) join other.v;'],
  ['/*!50003 SET sql_mode = \'ANSI,NO_AUTO_CREATE_USER\' */ ;', '/*!50003 SET sql_mode = \'ANSI\' */ ;'],
  ['ALTER DATABASE `old` COLLATE utf8mb4_uca1400_ai_ci;', 'ALTER DATABASE COLLATE utf8mb4_0900_ai_ci;'],
  ['create table t (a int not null);', `create table t (a int not null${ROW_ID});`],
  ['create table t (a int comment \' NOT NULL\', unique (a));',
    `create table t (a int comment ' NOT NULL', unique (a)${ROW_ID});`],
  ['create table t (a int not null, unique key k (a));', 'create table t (a int not null, unique key k (a));'],
  ['create table t (a int); alter table t add primary key (a);',
    `create table t (a int${ROW_ID}); alter table t DROP COLUMN \`my_row_id\`, add primary key (a);`],
  [table('a int', ' ENGINE=Aria PAGE_CHECKSUM=1 COMMENT=\'ENGINE=Aria\''),
    table('a int', ' ENGINE=InnoDB COMMENT=\'ENGINE=Aria\'')],
  [table('a text DEFAULT \'\', b uuid DEFAULT uuid(), c datetime DEFAULT now(), d date DEFAULT now()'), table(
    'a text DEFAULT (\'\'), b char(36) CHARACTER SET ascii DEFAULT (uuid()), c datetime DEFAULT now(), '
    + 'd date DEFAULT (now())')],
  [`${table('CONSTRAINT c CHECK (1)')} CREATE TABLE u (id serial, CONSTRAINT c CHECK (1));`,
    `${table('CONSTRAINT c CHECK (1)')} CREATE TABLE u (id serial, CHECK (1));`],
  [`${GENERATED} INSERT INTO t VALUES (1,'a,\\')','b'),(2,-1,'c'); INSERT INTO t (g, id) VALUES (f(1, 2), 3);`,
    `${GENERATED} INSERT INTO t VALUES (1,DEFAULT,'b'),(2,DEFAULT,'c'); INSERT INTO t (g, id) VALUES (DEFAULT , 3);`],
  [BODY, BODY],
])('%j is adapted, and keeps its lines', async (given, expected) => {
  const whole = `${HEADER}${given}\n${TRAILER}`;
  const compact = (text: string): string =>
    text.replace(/(?<=;)COMMIT;+/g, '').replace(/\s+/g, ' ').replace(/; /g, ';').trim();

  for (const form of [whole, `\xef\xbb\xbf${whole.replace(/\n/g, '\r\n')}`]) {
    const text = await sent(form);

    expect(compact(text)).toBe(compact(expected));
    expect(text.split('\n')).toHaveLength(whole.split('\n').length + 1);
  }
});

test('any rows keep their bytes, only real statements are left out, and no beginning of a dump is whole', () => {
  const traps = fc.constantFrom(';', '\n', '\r', '\\', '\'', '"', '`', '/*', '# ', '-- ', '\xff', '\nDELIMITER $\n',
    ';USE a;', `\n${TRAILER}`, 'utf8mb4_uca1400_ai_ci');
  const quoting = fc.constantFrom<(text: string) => string>(
    (text) => `'${text.replace(/['\\]/g, '\\$&')}'`, (text) => `"${text.replace(/["\\]/g, '$&$&')}"`,
    (text) => `\`${text.replace(/`/g, '``')}\``, (text) => `/* ${text} */`, (text) => `#${text.replace(/\n/g, '')}\n`);
  const statement = fc.tuple(fc.constantFrom('INSERT INTO t VALUES', 'INSERT t SELECT'), quoting, fc.array(traps))
    .map(([start, quote, texts]) => `${start} (${quote(texts.join(' '))});`);
  const sizes = fc.integer({ min: 1, max: 99 });

  return fc.assert(fc.property(fc.array(statement), sizes, fc.nat(), async (statements, size, cut) => {
    const plain = `${HEADER}${statements.join('GRANT a TO b;')}\n${TRAILER}`;
    const packed = gzipSync(Buffer.from(plain, 'latin1'));

    for (const whole of [plain, packed]) {
      expect(await sent(whole, size, new MysqlScript('shop', true))).toBe(`\n\n${statements.join('')}\n\n\n`);
    }
    // one dash is a statement, which the server rejects
    const beginning = plain.slice(0, 2 + cut % (plain.length - TRAILER.length));
    for (const part of [beginning, packed.subarray(0, cut % packed.length)]) {
      await expect(sent(part, size)).rejects.toThrow(/cut short|no statement/);
    }
  }), { seed: 1, numRuns: runs(500) });
});

test('a large table is loaded in transactions that the group accepts, whatever those of the dump are', async () => {
  const row = `INSERT INTO t VALUES ('${'x'.repeat(100_000)}');\n`;

  const text = await sent(`${HEADER}set autocommit=0;\n${row.repeat(30)}commit;\n${TRAILER}`, 65536);

  expect(text.split('COMMIT;')).toHaveLength(11);
});

test.each([
  ['begin; insert into t values (1); commit; set @a = 1; delete from t', false],
  ['truncate t;', true], ['call p();', true], ['set foreign_key_checks = 0, autocommit = 1;', true],
])('the script %j commits by itself: %s, and its end is unknown', async (given, commits) => {
  const script = new MysqlScript('shop', true);

  expect(await sent(given, 5, script)).not.toMatch(/commit;/i);
  expect([script.commits, script.notes]).toEqual([commits, [expect.stringContaining('can\'t know that it is whole')]]);
});

test.each([
  ['-- nothing\n', 'no statement'],
  ['select \'a', 'ends before a closing \''],
  ['use analytics; delete from t;', 'selects, creates or drops the database analytics'],
  ['drop database shop;', 'add --replace'],
  ['begin; delete from t; rollback;', 'a ROLLBACK'],
  ['source other.sql;', 'a command of the client'],
])('the script %j is refused', (given, message) =>
  expect(sent(given, 1000, new MysqlScript('shop', true))).rejects.toThrow(message));

test('a dump of several databases is refused', () =>
  expect(sent(`${HEADER}USE \`a\`;\nUSE \`b\`;\n`)).rejects.toThrow('several databases'));

test.each([
  ['drop table t;', 'DROP'], ['/*!40000 TRUNCATE t */;', 'TRUNCATE'], ['alter table t drop column a;', 'DROP'],
  ['with a as (select 1) delete from t;', 'DELETE'], ['replace into t values (1);', 'REPLACE'], ['call p();', 'CALL'],
  ['insert into t values (1) on duplicate key update a = 1;', 'UPDATE'], ['drop temporary table t;', undefined],
  [`insert into t values ('update', replace('a', 'b', 'c')); -- delete`, undefined],
  ['alter table t add foreign key (a) references u (a) on delete cascade; select 1 for update;', undefined],
])('the script %j is destructive by %s', async (given, word) => {
  const found = jest.fn();

  await sent(given, 1000, new MysqlScript('shop', true, found));

  expect(found.mock.calls).toEqual([...word ? [['destructive-script', word]] : [], ['unproven-input']]);
});

test.each([
  ['12345678901234567.89', true], ['123456789012345678901', true], ['18446744073709551615', false],
  ['0.30000000000000004', false], ['1.1000000000000000000', false], ['\\"12345678901234567.89\\"', false],
])('a dump with %s inside of JSON would be rounded: %s', async (number, isRounded) => {
  const found = jest.fn();
  const rows = `INSERT INTO t VALUES (1, '{\\"a\\": ${number}}');`;

  await sent(`${HEADER}${table('j json')}\n${rows}\n${TRAILER}`, 1000, new MysqlScript('shop', false, found));

  expect(found.mock.calls.map(([id]) => id)).toEqual(isRounded ? ['changed-values'] : []);
});

test('an endless line is refused', async () => {
  const chunks = (async function* () {
    for (const chunk = Buffer.alloc(2 ** 24, 'x'); ;) yield chunk;
  })();
  const input = { kind: 'script' as const, hasHeader: false, chunks, compressions: 0, digest: () => '0f' };

  await expect(buffer(Readable.from(adapted(new MysqlScript('shop', false), input)))).rejects.toThrow('256 MiB');
});
