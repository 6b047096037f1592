import { randomBytes } from 'crypto';
import type { Readable, Writable } from 'stream';
import { exitOf } from '../system';
import type { Container } from './server';
import { EXIT_LINE, execAfterLine } from './transfer';

/**
 * kubectl doesn't end while input is unread, and can exit with 0 after a lost connection. So the shell reports the
 * exit code after a mark, and discards the input up to the same mark.
 */
const SUPERVISOR = '"$@"; code=$?; echo "$0 $code" >&2; grep -qF "$0"; exit $code';

/** The streams of a program in a pod. */
export interface ProgramStreams {
  /** It may be endless. The caller closes its source. */
  readonly input: AsyncIterable<Buffer | string>;
  readonly output: 'inherit' | 'ignore';
  readonly onErrorLine: (line: string) => void;
  /** Ends the input. With it, Ctrl-C doesn't reach kubectl, so the end of the program is still known. */
  readonly signal?: AbortSignal;
}

/** The end of a program in a pod. */
export interface ProgramEnd {
  /** It is missing if the program hasn't started, or the connection was lost. */
  readonly code?: number;
  readonly codeOfKubectl: number;
  /** The error that has ended the input before the program ended. */
  readonly inputError?: Error;
}

/** Runs a program beside the server, and returns when that has ended, whatever input is left. */
export async function runFed(server: Container, command: string[], streams: ProgramStreams): Promise<ProgramEnd> {
  const mark = `end-of-program-${randomBytes(8).toString('hex')}`;
  const exec = execAfterLine(server, ['sh', '-c', SUPERVISOR, mark, ...command]);
  const isDetached = streams.signal !== undefined && process.platform !== 'win32';
  const child = server.session.kubectl.start(exec, ['pipe', streams.output, 'pipe'], isDetached);
  const [ended, pipe] = [exitOf(child), child.stdin!];
  const end: { code?: number; inputError?: Error } = {};
  pipe.on('error', () => {}).write('\n');
  streams.signal?.addEventListener('abort', () => pipe.end());
  void feed(streams.input, pipe).catch((error) => end.inputError = error).finally(() => pipe.end());
  let inputError: Error | undefined;
  for await (const line of linesOf(child.stderr!)) {
    const [text, code] = line.split(mark);
    if (code === undefined ? !EXIT_LINE.test(text) : text !== '') {
      streams.onErrorLine(text);
    }
    if (code !== undefined) {
      [end.code, inputError] = [Number(code), end.inputError];
      pipe.end(pipe.writableEnded ? undefined : `\n${mark}\n`);
    }
  }
  return { code: end.code, inputError, codeOfKubectl: await ended };
}

/** Writes chunks as fast as their reader takes them. A reader that has ended has printed its own error. */
async function feed(chunks: ProgramStreams['input'], pipe: Writable): Promise<void> {
  for await (const chunk of chunks) {
    if (pipe.writableEnded || await new Promise<unknown>((resolve) => pipe.write(chunk, resolve))) {
      return;
    }
  }
}

async function* linesOf(stream: Readable): AsyncGenerator<string> {
  let rest = '';
  for await (const chunk of stream.setEncoding('utf8')) {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop()!;
    yield* lines;
  }
  yield* rest === '' ? [] : [rest];
}
