import { spawnSync } from 'child_process';
import { InputError } from '../terminal';

/** Limits the memory. */
const MAX_OUTPUT_MIB = 256;

/** Runs a program without a shell, and returns its standard output. */
export function outputOf(program: string, args: string[], input = ''): Buffer {
  const { error, status, stdout, stderr } = spawnSync(program, args, { input, maxBuffer: MAX_OUTPUT_MIB * 1024 ** 2 });
  const code = (error as NodeJS.ErrnoException | undefined)?.code;
  if (code === 'ENOENT') {
    throw new InputError(`${program} was not found: install it, or add its folder to PATH`);
  }
  if (code === 'ENOBUFS') {
    throw new InputError(`${program} returned more than ${MAX_OUTPUT_MIB} MiB: select fewer objects`);
  }
  if (status !== 0) {
    throw new InputError(`${program} failed: ${stderr?.toString().trim().split('\n').pop() || error?.message || `exit code ${status}`}`);
  }
  return stdout;
}

/** Returns the output of git, or nothing if it fails, as outside of a repository. */
export function git(folder: string, ...args: string[]): string | undefined {
  try {
    return outputOf('git', ['--no-optional-locks', '-C', folder, ...args]).toString().trim();
  } catch {
    return undefined;
  }
}
