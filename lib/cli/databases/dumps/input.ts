/* eslint-disable no-control-regex -- formats are known by their first bytes */
import { createHash } from 'crypto';
import { constants, gunzipSync } from 'zlib';
import { InputError } from '../../terminal';

/** Enough for the comments with which a dump begins. */
const HEAD_BYTES = 64 * 1024;
const GZIP = '\x1f\x8b';
const unpack = (program: string): string => `is compressed with ${program}: pipe it through ${program} -dc`;
const LOAD_CONTENT = 'and load the dump that is in it';
/** What no engine loads, by its first bytes, each with the way out. */
const REFUSED: [start: RegExp, problem: string][] = [
  [/^\x28\xb5\x2f\xfd/, unpack('zstd')],
  [/^\xfd7zXZ/, unpack('xz')],
  [/^BZh/, unpack('bzip2')],
  [/^\x04\x22\x4d\x18/, unpack('lz4')],
  [/^PK\x03\x04/, `is a zip archive: unpack it, ${LOAD_CONTENT}`],
  [/^(7z\xbc\xaf|Rar!)/, `is a 7z or RAR archive: unpack it, ${LOAD_CONTENT}`],
  // pg_restore can loop indefinitely on one that is cut short
  [/^toc\.dat\0[^]{249}ustar/, 'has the tar format of pg_dump: convert it with pg_restore --file=dump.sql FILE'],
  [/^[^]{257}ustar(\0| {2}\0)/, `is a tar archive: unpack it with tar -xf, ${LOAD_CONTENT}, such as backup/export`],
  [/^(\xff\xfe|\xfe\xff|([^\0]\0){4}|(\0[^\0]){4})/, 'is UTF-16, as the > of PowerShell writes it, which can also '
    + 'damage its text: give dump a FILE instead, or save the file as UTF-8'],
  [/^-- Inserts missing rows, or changes nothing/, 'is a script of --rows: run it with shell --file'],
  [/^SQLite format 3/, 'is a database of SQLite: export it as SQL for this engine'],
  [/^(age-encryption|-----BEGIN (PGP|AGE)|Salted__)/, 'is encrypted: decrypt it'],
  [/^(?!PGDMP)[^\0]{0,512}\0/, 'is a binary file, and no dump: use the output of pg_dump or mysqldump, or a script'],
  [/^\s*<(\?xml|!doctype|html)/i, 'is XML or HTML, such as the error of a download: use a dump as SQL'],
  [/^version https:\/\/git-lfs/, 'is a pointer of Git LFS: run git lfs pull'],
  [/^--[^\n]*\r[^\n]+$/, 'has only carriage returns as line ends: save it with those of Unix or Windows'],
];
/** The first lines of the dump programs. */
const PROGRAMS = [{
  engine: 'postgresql',
  title: 'PostgreSQL',
  header: /(?<![^])PGDMP|^-- PostgreSQL database (cluster )?dump\r?$/m,
}, {
  engine: 'mysql',
  title: 'MySQL or MariaDB',
  // without its comments, and from other tools, a dump also drops the tables that it has
  header: /^-- ((MySQL|MariaDB) dump |Adminer .* (MySQL|MariaDB) )|^\/\*!(40101|50503) SET /m,
}];
/** The first object of a dump. It has a group if that is rows. The custom format lists its statements first. */
const FIRST_OBJECT = /(?:^|\0)(?:(COPY|INSERT|REPLACE) |CREATE (?!DATABASE )|DROP TABLE )/m;

/** The input of a load, whose beginning has been read. */
export interface Input {
  /** A `dump` creates its tables, so it needs an empty database. A dump of rows alone counts as a `script`. */
  readonly kind: 'dump' | 'script';
  /** Whether it begins like the output of a dump program. Only then can its end show that it is whole. */
  readonly hasHeader: boolean;
  /** How often it is compressed with gzip. */
  readonly compressions: number;
  /** All of its bytes. */
  readonly chunks: AsyncIterable<Buffer>;
  /** Returns the digest of its bytes, once all of them have been read. */
  readonly digest: () => string;
}

/** Finds out what a source holds. Throws with the cause if the engine can't load that. */
export async function inputFrom(source: AsyncIterable<Buffer>, engine: string): Promise<Input> {
  const rest = source[Symbol.asyncIterator]();
  let head: Buffer = Buffer.alloc(0);
  for (let next; head.length < HEAD_BYTES && !(next = await rest.next()).done;) {
    head = Buffer.concat([head, next.value]);
  }
  const hash = createHash('sha256').update(head);
  const chunks = (async function* () {
    yield head;
    for await (const chunk of { [Symbol.asyncIterator]: () => rest }) {
      hash.update(chunk);
      yield chunk;
    }
  })();
  let [plain, compressions] = [head, 0];
  for (; plain.toString('latin1', 0, GZIP.length) === GZIP; compressions++) {
    plain = beginningOf(plain.subarray(0, HEAD_BYTES));
  }
  const text = plain.toString('latin1', 0, HEAD_BYTES).replace(/^\xef\xbb\xbf/, '');
  const hasHeader = PROGRAMS.some(({ header }) => header.test(text));
  return { kind: kindOf(text, engine), hasHeader, compressions, chunks, digest: () => hash.copy().digest('hex') };
}

function beginningOf(compressed: Buffer): Buffer {
  try {
    return gunzipSync(compressed, { finishFlush: constants.Z_SYNC_FLUSH });
  } catch (error) {
    throw new InputError(`the compressed input is damaged (${(error as Error).message}): copy or dump it again`);
  }
}

function kindOf(text: string, engine: string): Input['kind'] {
  const [, problem] = REFUSED.find(([start]) => start.test(text)) ?? [];
  if (problem !== undefined || text === '') {
    throw new InputError(`the input ${problem ?? 'is empty, or ends before a dump: check the command that wrote it'}`);
  }
  const at = ({ header }: typeof PROGRAMS[0]): number => text.search(header);
  const [program] = PROGRAMS.filter((one) => at(one) >= 0).sort((a, b) => at(a) - at(b));
  if (program !== undefined && program.engine !== engine) {
    throw new InputError(`the input is a dump of ${program.title}: load it into a database of that engine`);
  }
  return program === undefined || FIRST_OBJECT.exec(text)?.[1] ? 'script' : 'dump';
}
