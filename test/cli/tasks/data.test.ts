import { chmodSync } from 'fs';
import { join } from 'path';
import { PassThrough, Readable } from 'stream';
import { buffer } from 'stream/consumers';
import { gzipSync } from 'zlib';
import fc from 'fast-check';
import { Kubectl } from '../../../lib/cli/cluster/kubectl';
import type { Session } from '../../../lib/cli/cluster/session';
import { dump } from '../../../lib/cli/databases/dumps/dump';
import { untilMark } from '../../../lib/cli/databases/dumps/stream';
import { load } from '../../../lib/cli/databases/dumps/load';
import { MYSQL_LOADER } from '../../../lib/cli/databases/dumps/mysql-loader';
import type { Server } from '../../../lib/cli/databases/server';
import { runs } from '../../sweep';
import { folderWith, invoke } from '../invoke';

const DATABASE = { name: 'shop', owner: 'shop', secretName: 'secret' };
const [HEADER, TRAILER] = ['-- MySQL dump 10.13\n', '-- Dump completed on 2027-01-01\n'];
const END = 'COMMIT;\nSELECT \'loaded\';\n';

function chunksOf(bytes: Buffer, size: number): Readable {
  const length = Math.ceil(bytes.length / size);
  return Readable.from(Array.from({ length }, (_, i) => bytes.subarray(i * size, (i + 1) * size)));
}

/** Returns what MySQL's client gets after the password. */
async function sent(bytes: string | Buffer, size = 1000, replace = false, answer = '0'): Promise<string> {
  const settings = { database: DATABASE, password: 'a', replace, warn: () => {}, query: async () => answer };
  const chunks = chunksOf(typeof bytes === 'string' ? Buffer.from(bytes, 'latin1') : bytes, size);
  const input = MYSQL_LOADER.input(chunks, settings);
  return (await buffer(Readable.from(input))).toString('latin1').replace(/^a\n/, '');
}

/** A server whose kubectl is a script. */
function serverWith(script: string, engine = 'postgresql'): Server {
  const program = join(folderWith({ kubectl: `#!/bin/sh\n${script}` }), 'kubectl');
  chmodSync(program, 0o755);
  const before = process.env.KUBECTL ?? '';
  process.env.KUBECTL = program;
  const session = { kubectl: new Kubectl({ context: 'laptop' }, () => {}), namespace: 'dev' } as Session;
  process.env.KUBECTL = before;
  return { session, name: 'orders', engine, pod: 'orders-0', client: ['psql'], database: DATABASE };
}

describe('shell --dump', () => {
  test('passes on exactly the bytes before its mark, and fails without the mark', () => fc.assert(
    fc.asyncProperty(fc.uint8Array({ maxLength: 60 }), fc.integer({ min: 1, max: 30 }), async (data, size) => {
      const mark = Buffer.from('end-of-dump');
      const whole = Buffer.concat([data, mark]);
      const through = (bytes: Buffer): Promise<Buffer> =>
        buffer(Readable.from(untilMark(chunksOf(bytes, size), mark)));

      expect(await through(whole)).toEqual(Buffer.from(data));
      await expect(through(whole.subarray(0, -size))).rejects.toThrow('connection was lost');
    }), { seed: 1, numRuns: runs(2000) }));

  test('fails if kubectl ends early with the exit code 0', async () => {
    await expect(dump(serverWith('echo COPY'), [], new PassThrough(), () => {})).rejects
      .toThrow('the dump is incomplete');
  });
});

describe('shell --load', () => {
  const answering = (tables: number, loader: string): string =>
    `case "$*" in *secret*) printf cGFzc3dvcmQ= ;; *count*) echo ${tables} ;; *) ${loader} ;; esac`;

  test('names the place, and loads nothing over tables without --replace', async () => {
    await expect(load(serverWith(answering(3, 'echo loaded')), Readable.from([]), false, () => {})).rejects
      .toThrow('the database shop of orders in the namespace dev of the cluster \'laptop\' has 3 tables: add');
  });

  test('fails without the confirmation of the pod, although kubectl exits with 0', async () => {
    await expect(load(serverWith(answering(0, 'head -c 1 > /dev/null')), new PassThrough(), false, () => {})).rejects
      .toThrow('It has either all of the dump, or what it had before');
  });

  test.each([
    ['shell a --dump --load', 'join them with a pipe'],
    ['shell a --replace', '--replace is an option of --load'],
    ['shell a --load a.sql', 'got \'a.sql\': use a pipe, or < FILE'],
  ])('%s fails before it calls kubectl', async (line, message) => {
    expect(await invoke(...line.split(' '))).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
  });
});

describe('a dump for MySQL', () => {
  const table = (...lines: string[]): string => `CREATE TABLE \`t\` (\n  ${lines.join(',\n  ')}\n) ENGINE=InnoDB;\n`;
  const ROW_ID = ['`my_row_id` bigint unsigned NOT NULL AUTO_INCREMENT INVISIBLE', 'UNIQUE KEY (`my_row_id`)'];
  const KEY = 'UNIQUE KEY `k` (`a`)';
  const BODY = 'DELIMITER ;;\nCREATE PROCEDURE p()\nCREATE TABLE t (\na int\n);;\nDELIMITER ;\n';

  test.each([
    ['SET @@SESSION.SQL_LOG_BIN= 0;\nSET @@GLOBAL.GTID_PURGED=/*!80000 \'+\'*/ \'a:1,\nb:1\';\nSET a = 1;\n',
      'SET a = 1;\n'],
    ['/*!40000 DROP DATABASE IF EXISTS `old`*/;\nCREATE DATABASE `old`;\nUSE `old`;\nUSE `old`;\n', ''],
    ['/*!50013 DEFINER=`a b`@`%` SQL SECURITY DEFINER */\n', '/*!50013 SQL SECURITY DEFINER */\n'],
    ['/*!50003 CREATE*/ /*!50017 DEFINER=`a`@`%`*/ /*!50003 TRIGGER\n',
      '/*!50003 CREATE*/ /*!50017 */ /*!50003 TRIGGER\n'],
    ['CREATE DEFINER=`a`@`%` FUNCTION `f`()\n', 'CREATE FUNCTION `f`()\n'],
    ['/*!50003 SET sql_mode = \'ANSI,NO_AUTO_CREATE_USER\' */ ;\n', '/*!50003 SET sql_mode = \'ANSI\' */ ;\n'],
    ['ALTER DATABASE `old` CHARACTER SET latin1 ;\n', 'ALTER DATABASE CHARACTER SET latin1 ;\n'],
    [table('`a` int NOT NULL'), table('`a` int NOT NULL', ...ROW_ID)],
    [table('`a` int COMMENT \' NOT NULL\'', KEY), table('`a` int COMMENT \' NOT NULL\'', KEY, ...ROW_ID)],
    [table('`a` int NOT NULL', KEY), table('`a` int NOT NULL', KEY)],
    [BODY, BODY],
  ])('has %j adapted', async (given, expected) => {
    expect(await sent(HEADER + given + TRAILER)).toBe(expected + TRAILER + END);
  });

  test('keeps the bytes of any rows, and no beginning of it is complete', () => {
    const value = fc.oneof(fc.constantFrom('DEFINER=`a`@`b`', TRAILER.trim(), '\r', 'USE `a`;'),
      fc.uint8Array().map((bytes) => Buffer.from(bytes).toString('latin1').replace(/\n/g, '\\n')));
    const row = fc.tuple(fc.constantFrom(' ', '\n'), value)
      .map(([gap, text]) => `INSERT INTO \`t\` VALUES${gap}('${text}');\n`);

    const sizes = fc.integer({ min: 1, max: 99 });
    return fc.assert(fc.asyncProperty(fc.array(row), sizes, fc.nat(), async (rows, size, cut) => {
      const plain = Buffer.from(HEADER + rows.join('') + TRAILER, 'latin1');
      const packed = gzipSync(plain);

      for (const whole of [plain, packed]) {
        expect(await sent(whole, size)).toBe(rows.join('') + TRAILER + END);
      }
      const beforeTrailer = plain.length - TRAILER.length;
      for (const part of [plain.subarray(0, cut % beforeTrailer), packed.subarray(0, cut % packed.length)]) {
        await expect(sent(part, size)).rejects.toThrow(/cut short|ends before|no dump/);
      }
    }), { seed: 1, numRuns: runs(500) });
  });

  test.each([
    ['create table t (a int);\n', 'no dump of mysqldump'],
    ['\x28\xb5\x2f\xfd', 'pipe it through zstd -dc'],
    [`${HEADER}USE \`a\`;\nUSE \`b\`;\n`, 'several databases'],
  ])('is refused if it is %j', (given, message) => expect(sent(given)).rejects.toThrow(message));

  test('doesn\'t replace the database that it comes from', () =>
    expect(sent(HEADER + TRAILER, 1000, true, '1')).rejects.toThrow('this same database is being dumped'));
});
