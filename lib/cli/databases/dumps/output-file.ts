import { randomBytes } from 'crypto';
import { createWriteStream, realpathSync, renameSync, rmSync, statSync } from 'fs';
import { open } from 'fs/promises';
import { PassThrough, Writable } from 'stream';
import { pipeline } from 'stream/promises';
import { createGzip } from 'zlib';
import { InputError } from '../../terminal';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'];
/** A dump has all data of a database, so only its user reads a new file. */
const PRIVATE = 0o600;
const BUFFER_BYTES = 1024 ** 2;

type Writer = (output: Writable) => Promise<void>;

/** Writes a file that gets its name only when it is whole and on the disk. A name with `.gz` is compressed. */
export async function writeWhole(name: string, write: Writer): Promise<void> {
  try {
    const existing = statSync(name, { throwIfNoEntry: false });
    if (existing !== undefined && !existing.isFile()) {
      // a device or a named pipe can't be replaced
      await writeTo(name, PRIVATE, name.endsWith('.gz'), write);
    } else {
      await replace(existing ? realpathSync(name) : name, existing?.mode ?? PRIVATE, name.endsWith('.gz'), write);
    }
  } catch (error: any) {
    throw error.syscall === undefined ? error : new InputError(
      `${name} can't be written (${error.message.split(',')[0]}): name a file in a folder that you can write to`);
  }
}

async function replace(path: string, mode: number, compresses: boolean, write: Writer): Promise<void> {
  const partial = `${path}.${randomBytes(4).toString('hex')}.partial`;
  const interrupt = (signal: NodeJS.Signals): void => {
    rmSync(partial, { force: true });
    process.kill(process.pid, signal);
  };
  SIGNALS.forEach((signal) => process.once(signal, interrupt));
  try {
    await writeTo(partial, mode, compresses, write);
    const file = await open(partial, 'r+');
    await file.sync().finally(() => file.close());
    renameSync(partial, path);
  } finally {
    SIGNALS.forEach((signal) => process.off(signal, interrupt));
    rmSync(partial, { force: true });
  }
}

async function writeTo(path: string, mode: number, compresses: boolean, write: Writer): Promise<void> {
  const file = createWriteStream(path, { fd: await open(path, 'w', mode), highWaterMark: BUFFER_BYTES });
  const output = compresses ? createGzip({ chunkSize: BUFFER_BYTES }) : new PassThrough();
  const results = await Promise.allSettled([write(output).finally(() => output.end()), pipeline(output, file)]);
  const failure = results.find((result): result is PromiseRejectedResult => result.status === 'rejected');
  if (failure !== undefined) {
    throw failure.reason;
  }
}
