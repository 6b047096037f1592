import { ChildProcess, spawn } from 'child_process';
import { isatty } from 'tty';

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
  readonly env?: NodeJS.ProcessEnv;
  /** Whether it reads from the terminal, if there is one, instead of `input`. */
  readonly mayPrompt?: boolean;
  /** Gets the standard error so far whenever the command continues to run after a message. */
  readonly onPause?: (stderr: string) => void;
}

/** Runs kubectl in one namespace. Returns its output, or throws its error message. */
export type KubectlCall = (args: string[], options?: RunOptions) => Promise<string>;

/** Runs a command to its end, whatever its exit code. */
export function run(command: string, args: string[], given: RunOptions = {}): Promise<CommandResult> {
  const { input = '', seconds = 120, mayPrompt, onPause, ...options } = given;
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, { killSignal: 'SIGKILL', stdio: [mayPrompt && isatty(0) ? 'inherit' : 'pipe', 'pipe', 'pipe'], ...options });
    const kill = (): void => {
      child.kill('SIGKILL');
      // its own children may keep them open
      [child.stdout, child.stderr].forEach((stream) => stream!.destroy());
    };
    // the option `timeout` would keep Node.js running if the command doesn't exist
    const timer = setTimeout(kill, seconds * 1000);
    let pause: NodeJS.Timeout | undefined;
    const output = { stdout: '', stderr: '' };
    for (const stream of ['stdout', 'stderr'] as const) {
      child[stream]!.setEncoding('utf8').on('data', (chunk) => {
        output[stream] += chunk;
        if (output[stream].length > MAX_OUTPUT_MIB * 1024 ** 2) {
          reject(new Error(`it returned more than ${MAX_OUTPUT_MIB} MiB: select fewer objects`));
          kill();
        }
      });
    }
    child.stderr!.on('data', () => {
      clearTimeout(pause);
      pause = setTimeout(() => onPause?.(output.stderr), PAUSE_MS);
    });
    child.on('error', reject);
    child.on('close', (code) => {
      [timer, pause].forEach(clearTimeout);
      resolve({ code: code ?? -1, ...output });
    });
    child.stdin?.on('error', () => {}); // a command may exit before it has read its input
    child.stdin?.end(input);
  });
}

/** Returns the exit code of a process when its streams have closed, and -1 if it was killed or didn't start. */
export function exitOf(child: ChildProcess): Promise<number> {
  return new Promise((resolve) => child.on('error', () => resolve(-1)).on('close', (code) => resolve(code ?? -1)));
}
