import { ChildProcess, execFile } from 'child_process';
import { addAbortListener } from 'events';
import { isatty } from 'tty';
import { promisify } from 'util';

/** A command that is still running this long after a message probably waits for the user. */
const PAUSE_MS = 500;
/** Limits the memory. JSON from the API server is several times as large as the manifests. */
const MAX_OUTPUT_MIB = 256;

/** The result of a command. */
export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Options of a command. */
export interface RunOptions {
  readonly input?: string;
  readonly seconds?: number;
  readonly signal?: AbortSignal;
  /** Whether the command has its own process group, which Ctrl-C doesn't reach. */
  readonly detached?: boolean;
  /** Whether it only reads local files, and has no option but `env`. It starts without the 40 ms that execa loads. */
  readonly isLocal?: boolean;
  readonly env?: NodeJS.ProcessEnv;
  /** Whether it reads from the terminal, if there is one, instead of `input`. */
  readonly mayPrompt?: boolean;
  /** Gets the standard error so far whenever the command continues to run after a message. */
  readonly onPause?: (stderr: string) => void;
}

/** Runs kubectl in one namespace. Returns its output, or throws its error message. */
export type KubectlCall = (args: string[], options?: RunOptions) => Promise<string>;

/** Runs a command to its end, whatever its exit code. */
export async function run(command: string, args: string[], options: RunOptions = {}): Promise<CommandResult> {
  const { input = '', seconds = 120, signal, detached, env = process.env, mayPrompt, onPause } = options;
  if (options.isLocal) {
    return promisify(execFile)(command, args, { env, maxBuffer: Infinity })
      .then((output) => ({ code: 0, ...output }), (error) => error.syscall ? Promise.reject(error) : error);
  }
  const { execa } = await import('execa');
  const cancelSignal = AbortSignal.any([AbortSignal.timeout(seconds * 1000), signal ?? []].flat());
  const child = execa(command, args, {
    ...mayPrompt && isatty(0) ? { stdin: 'inherit' } : { input },
    env,
    extendEnv: false,
    detached,
    cleanup: false,
    cancelSignal,
    killSignal: 'SIGKILL',
    maxBuffer: MAX_OUTPUT_MIB * 1024 ** 2,
    stripFinalNewline: false,
    reject: false,
  });
  // its own children, such as a credential plugin, may keep the streams open
  using _ = addAbortListener(cancelSignal, () => [child.stdout, child.stderr].forEach((stream) => stream.destroy()));
  let messages = '';
  const pause = setTimeout(() => messages && onPause?.(messages), PAUSE_MS);
  child.stderr.on('data', (chunk) => {
    messages += chunk;
    pause.refresh();
  });
  const result = await child.finally(() => clearTimeout(pause));
  signal?.throwIfAborted();
  if (result.isMaxBuffer) {
    throw new Error(`it returned more than ${MAX_OUTPUT_MIB} MiB: select fewer objects`);
  }
  if (child.pid === undefined) {
    throw result.cause;
  }
  return { code: result.exitCode ?? -1, stdout: result.stdout, stderr: result.stderr };
}

/** Returns the exit code of a process when its streams have closed, and -1 if it was killed or didn't start. */
export function exitOf(child: ChildProcess): Promise<number> {
  return new Promise((resolve) => child.on('error', () => resolve(-1)).on('close', (code) => resolve(code ?? -1)));
}
