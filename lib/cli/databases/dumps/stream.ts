import { randomBytes } from 'crypto';
import type { Writable } from 'stream';
import { pipeline } from 'stream/promises';
import { InputError, Terminal } from '../../terminal';
import type { Container } from '../server';
import { execAfterLine, relayed } from '../transfer';
import { writeWhole } from './output-file';

/**
 * kubectl can exit with 0 after a lost connection, so a program that has succeeded appends a mark. Without a reader, it
 * would hold its locks indefinitely, so it is ended when standard input closes. The shell also waits for its
 * input: a connection that the pod closes can be reset while a slow reader still has data to read.
 */
const SUPERVISOR = `exec 3<&0
"$@" & program=$!
{ read -r _ <&3; kill $program; } > /dev/null 2>&1 & watcher=$!
wait $program; code=$?
kill $watcher 2> /dev/null
[ $code = 0 ] && printf %s "$0" && { read -r _ || :; }`;

/**
 * Writes the output of a program in the pod to a stream, or to the file of that name. Throws unless all of it has
 * arrived, and a file then has what it had before.
 */
export async function stream(
  server: Container, place: string, program: string[], output: string | Writable, warn: Terminal['warn'],
  through = (chunks: AsyncIterable<Buffer>): AsyncIterable<Buffer> => chunks,
): Promise<void> {
  if (typeof output === 'string') {
    await writeWhole(output, (file) => stream(server, place, program, file, warn, through));
    warn(`Wrote ${output}.`);
    return;
  }
  const mark = `end-of-dump-${randomBytes(8).toString('hex')}`;
  const command = execAfterLine(server, ['sh', '-c', SUPERVISOR, mark, ...program]);
  warn(`dumping ${place}`);
  const child = server.session.kubectl.start(command, 'pipe');
  child.stdin!.on('error', () => {}).write('\n');
  const ended = relayed(child, warn);
  const problem = await pipeline(through(untilMark(child.stdout!, Buffer.from(mark))), output, { end: false })
    .then(() => undefined, (error: NodeJS.ErrnoException): NodeJS.ErrnoException => {
      child.kill();
      return error;
    });
  // more than a minute after its last write, kubectl fails to pass on the end of the input, and hangs
  child.stdin!.end('\n');
  await ended;
  if (problem !== undefined) {
    const cause = problem.code === 'EPIPE' ? 'its reader has ended' : problem.message;
    throw problem instanceof InputError ? problem
      : new InputError(`the dump is incomplete, because ${cause}: don't use it`);
  }
}

/** Yields the bytes before the mark, without copying large chunks. Fails if there is no mark. */
export async function* untilMark(chunks: AsyncIterable<Buffer>, mark: Buffer): AsyncGenerator<Buffer> {
  let held: Buffer = Buffer.alloc(0);
  for await (const chunk of chunks) {
    if (chunk.length < mark.length) {
      held = Buffer.concat([held, chunk]);
    }
    const passed = chunk.length < mark.length ? held.subarray(0, -mark.length) : held;
    held = chunk.length < mark.length ? held.subarray(passed.length) : chunk;
    yield passed;
    if (held.subarray(-mark.length).equals(mark)) {
      yield held.subarray(0, -mark.length);
      return;
    }
  }
  throw new Error('its program has failed or the connection was lost');
}
