import { spawn } from 'child_process';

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
}

/** Runs kubectl in one namespace. Returns its output, or throws its error message. */
export type KubectlCall = (args: string[], options?: RunOptions) => Promise<string>;

/** Runs a command to its end, whatever its exit code. */
export function run(command: string, args: string[], { input = '', seconds = 120, ...options }: RunOptions = {}): Promise<CommandResult> {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, { killSignal: 'SIGKILL', ...options });
    // the option `timeout` would keep Node.js running if the command doesn't exist
    const timer = setTimeout(() => child.kill('SIGKILL'), seconds * 1000);
    const output = { stdout: '', stderr: '' };
    for (const stream of ['stdout', 'stderr'] as const) {
      child[stream].setEncoding('utf8').on('data', (chunk) => {
        output[stream] += chunk;
      });
    }
    child.on('error', reject);
    child.on('close', (code) => {
      clearTimeout(timer);
      resolve({ code: code ?? -1, ...output });
    });
    child.stdin.on('error', () => {}); // a command may exit before it has read its input
    child.stdin.end(input);
  });
}
