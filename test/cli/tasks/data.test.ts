import { chmodSync, readFileSync, readdirSync, statSync } from 'fs';
import { join } from 'path';
import { PassThrough, Readable } from 'stream';
import { buffer } from 'stream/consumers';
import { gunzipSync, gzipSync } from 'zlib';
import * as fc from 'fast-check';
import { Kubectl } from '../../../lib/cli/cluster/kubectl';
import type { Session } from '../../../lib/cli/cluster/session';
import { checkDumpOfPast, dump } from '../../../lib/cli/databases/dumps/dump';
import { inputFrom } from '../../../lib/cli/databases/dumps/input';
import { load } from '../../../lib/cli/databases/dumps/load';
import { mysqlDumper } from '../../../lib/cli/databases/dumps/mysql-dumper';
import { stream, untilMark } from '../../../lib/cli/databases/dumps/stream';
import { runFed } from '../../../lib/cli/databases/fed-program';
import type { Server } from '../../../lib/cli/databases/server';
import { runs } from '../../sweep';
import { folderWith, invoke } from '../invoke';

const DATABASE = { name: 'shop', owner: 'shop', secretName: 'secret' };
const [OF_POSTGRESQL, OF_MYSQL] = ['--\n-- PostgreSQL database dump\n--\n', '-- MySQL dump 10.13\n'];
const CALL = { options: {}, warn: () => {} };
/** Runs the command of an `exec` on this machine. */
const EXEC = 'while [ "$1" != -- ]; do shift; done; shift; "$@"';

function chunksOf(bytes: Buffer, size: number): Readable {
  const length = Math.ceil(bytes.length / size);
  return Readable.from(Array.from({ length }, (_, i) => bytes.subarray(i * size, (i + 1) * size)));
}

const sourceOf = (text: string | Buffer): Readable =>
  chunksOf(typeof text === 'string' ? Buffer.from(text, 'latin1') : text, 3);

/** A server whose kubectl is a script. */
function serverWith(script: string, engine = 'postgresql'): Server {
  const program = join(folderWith({ kubectl: `#!/bin/sh\n${script}` }), 'kubectl');
  chmodSync(program, 0o755);
  const before = process.env.KUBECTL ?? '';
  process.env.KUBECTL = program;
  const cluster: any = { find: async () => [{ data: { password: btoa('secret') } }] };
  const session = { kubectl: new Kubectl({ context: 'laptop' }, () => {}), cluster, namespace: 'dev' } as Session;
  process.env.KUBECTL = before;
  return { session, name: 'orders', engine, pod: 'orders-0', client: ['psql'], database: DATABASE };
}

describe('dump', () => {
  test('passes on exactly the bytes before its mark, and fails without the mark', () => fc.assert(
    fc.property(fc.uint8Array({ maxLength: 60 }), fc.integer({ min: 1, max: 30 }), async (data, size) => {
      const mark = Buffer.from('end-of-dump');
      const whole = Buffer.concat([data, mark]);
      const through = (bytes: Buffer): Promise<Buffer> =>
        buffer(Readable.from(untilMark(chunksOf(bytes, size), mark)));

      expect(await through(whole)).toEqual(Buffer.from(data));
      await expect(through(whole.subarray(0, -size))).rejects.toThrow('connection was lost');
    }), { seed: 1, numRuns: runs(2000) }));

  test('fails if kubectl ends early with the exit code 0', async () => {
    await expect(dump(serverWith('echo COPY'), [], new PassThrough(), CALL)).rejects
      .toThrow('the dump is incomplete');
  });

  test('gives a private file the bytes, and compresses one whose name says so', async () => {
    const folder = folderWith({});

    for (const name of ['a.sql', 'a.sql.gz']) {
      await stream(serverWith(EXEC), 'shop', ['printf', 'M\\374\\r\\n'], join(folder, name), () => {});
    }

    const [plain, packed] = ['a.sql', 'a.sql.gz'].map((name) => readFileSync(join(folder, name)));
    expect([plain.toString('latin1'), gunzipSync(packed)]).toEqual(['Mü\r\n', plain]);
    expect(statSync(join(folder, 'a.sql')).mode % 0o1000).toBe(0o600);
  });

  test('keeps an existing file, and leaves no other, if its program fails', async () => {
    const folder = folderWith({ 'old.sql': 'old' });

    for (const name of ['old.sql', 'new.sql']) {
      await expect(stream(serverWith(EXEC), 'shop', ['sh', '-c', 'echo part; exit 1'], join(folder, name), () => {}))
        .rejects
        .toThrow('incomplete');
    }

    expect([readdirSync(folder), readFileSync(join(folder, 'old.sql'), 'utf8')]).toEqual([['old.sql'], 'old']);
  });

  test.each([
    ['', true, true], ['--where a --ignore_table shop.b', true, true], ['-w a', true, true], ['-B', true, true],
    ['--no-data', true, false], ['places', false, true], ['--hex-blob items', false, false], ['-ct', false, true],
    ['--ignore-table=shop.places', true, false],
  ])('of MySQL with "%s" has routines: %s, and has a rounded FLOAT: %s', async (line, hasRoutines, isRounded) => {
    const server = serverWith(`case "$*" in *information_schema*) echo '["float", "places", "latitude"]' ;;
      *) echo places.latitude ;; esac`, 'mysql');
    const [args, warn] = [line.split(' ').filter(Boolean), jest.fn()];

    const command = await mysqlDumper(server, args, { options: { allow: ['changed-values'] }, warn });

    expect([command.includes('--routines'), command.includes('--events')]).toEqual([hasRoutines, hasRoutines]);
    expect(warn.mock.calls).toEqual(isRounded ? [[expect.stringContaining('round values of places.latitude')]] : []);
  });

  test('of the past stops if it would set sequences back', () => {
    const check = (...args: string[]) => () => checkDumpOfPast(serverWith(''), args, CALL);

    expect(check('--data-only')).toThrow('--allow sequences-set-back');
    expect(check('-at', 'items')).toThrow('--allow sequences-set-back');
    expect(check('-t', 'a', '-ta')).not.toThrow();
  });
});

test('a program in a pod ends although input is left, of which kubectl wants all to be read', async () => {
  const endless = (async function* () {
    for (;;) yield Buffer.alloc(65536, 'select 1;\n');
  })();
  const lines: string[] = [];

  const end = await runFed(serverWith(`${EXEC}; cat > /dev/null`), ['sh', '-c', 'printf refused >&2; exit 3'], {
    input: endless, output: 'ignore', onErrorLine: (line) => lines.push(line),
  });

  expect([end.code, lines]).toEqual([3, ['refused']]);
});

describe('load', () => {
  const answering = (tables: number, loader: string): string =>
    `case "$*" in *secret*) printf cGFzc3dvcmQ= ;; *count*) echo ${tables} ;; *) ${loader} ;; esac`;

  test('names the place, and loads no dump over tables without --replace', async () => {
    await expect(load(serverWith(answering(3, 'exit 0')), sourceOf(OF_POSTGRESQL), CALL)).rejects
      .toThrow('the database shop of orders in the namespace dev of the cluster \'laptop\' has 3 tables: add');
  });

  test('fails without the confirmation of the pod, although kubectl exits with 0', async () => {
    await expect(load(serverWith(answering(0, 'exit 0')), sourceOf(OF_POSTGRESQL), CALL)).rejects
      .toThrow('It has either all of the input, or what it had before');
  });

  test.each([
    ['shell a --dump', 'unknown option \'--dump\''],
    ['shell a --load', 'unknown option \'--load\''],
    ['load a missing.sql', 'missing.sql can\'t be read'],
    ['load a .', 'is a folder'],
    ['load a b c', 'load takes one FILE'],
    ['dump a b c', 'put the arguments of its program after --'],
  ])('%s fails before it calls kubectl', async (line, message) => {
    expect(await invoke(...line.split(' '))).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
  });

  test.each([
    ['postgresql', `\xef\xbb\xbf${OF_POSTGRESQL.replace(/\n/g, '\r\n')}CREATE TABLE t ();\nCOPY t`, 'dump'],
    ['postgresql', 'PGDMP\x01\0CREATE TABLE t\0COPY t', 'dump'],
    ['postgresql', 'PGDMP\x01\0CREATE DATABASE a\0COPY t', 'script'],
    ['postgresql', `${OF_POSTGRESQL}SET a = 1;\nCOPY t`, 'script'],
    ['postgresql', 'insert into t values (1);', 'script'],
    ['mysql', `${OF_MYSQL}DROP TABLE t;\nINSERT INTO t`, 'dump'],
    ['mysql', '/*!40101 SET NAMES utf8 */;\nDROP TABLE t;', 'dump'],
    ['mysql', `${OF_MYSQL}LOCK TABLES t WRITE;\nINSERT INTO t`, 'script'],
  ])('for %s takes %j as a %s, also with gzip', async (engine, text, kind) => {
    for (const bytes of [Buffer.from(text, 'latin1'), gzipSync(Buffer.from(text, 'latin1'))]) {
      const input = await inputFrom(sourceOf(bytes), engine);

      expect([input.kind, await buffer(Readable.from(input.chunks))]).toEqual([kind, bytes]);
    }
  });

  const tar = (name: string): string => `${name.padEnd(257, '\0')}ustar\0`;

  test.each<[string, string | Buffer]>([
    ['is empty', ''],
    ['pipe it through zstd -dc', '\x28\xb5\x2f\xfd'],
    ['is a zip archive', 'PK\x03\x04'],
    ['is a tar archive', gzipSync(tar('backup/export'))],
    ['has the tar format of pg_dump', tar('toc.dat')],
    ['is UTF-16', Buffer.from(`\ufeff${OF_POSTGRESQL}`, 'utf16le')],
    ['is UTF-16', Buffer.from(OF_POSTGRESQL, 'utf16le').swap16()],
    ['is a binary file', '\x7fELF\x02\0'],
    ['has only carriage returns', OF_POSTGRESQL.replace(/\n/g, '\r')],
    ['is a dump of MySQL', OF_MYSQL],
  ])('says that the input %s', (message, bytes) =>
    expect(inputFrom(sourceOf(bytes), 'postgresql')).rejects.toThrow(message));
});
