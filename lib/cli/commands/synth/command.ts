import { spawnSync } from 'child_process';
import { existsSync, rmSync } from 'fs';
import { createRequire } from 'module';
import { resolve } from 'path';
import { Command, ExitCode, InputError } from '../../terminal';
import { describeMistakes } from './mistakes';
import { Transpiler } from './transpiler';

const OUTPUT = 'dist';
/** Enough to reach the user's code from the deepest check. */
const STACK_FRAMES = 100;

/** `cdk8s-patterns synth`. */
export const command: Command = {
  usage: ['[FILE]'],
  details: `FILE defaults to main.ts. Like cdk8s synth, the command first deletes ${OUTPUT}/. With the variable `
    + 'CDK8S_OUTDIR, it writes to that folder, and deletes nothing. It needs esbuild in the project, and checks the '
    + 'types only if the program fails.',
  options: {},
  run({ args: [file = 'main.ts', ...more], warn }) {
    if (more.length > 0) {
      throw new InputError(`synth takes one file, got '${file}' and '${more[0]}': choose a stage with STAGE=NAME`);
    }
    if (!existsSync(file)) {
      throw new InputError(`'${file}' doesn't exist: run the command in the project's folder, or name the program`);
    }
    const load = createRequire(resolve(file));
    const transpiler = new Transpiler(load);
    if (!process.env.CDK8S_OUTDIR) {
      rmSync(OUTPUT, { recursive: true, force: true });
      process.env.CDK8S_OUTDIR = OUTPUT;
    }
    Error.stackTraceLimit = STACK_FRAMES;
    try {
      load(resolve(file));
      return ExitCode.OK;
    } catch (error) {
      const mistakes = describeMistakes(error instanceof Error ? error : new Error(String(error)), transpiler);
      // the compiler names the line of a wrong value, and the library only the construct that uses it
      (typeErrors(load) ?? mistakes).forEach((line) => warn(line));
      return ExitCode.FAILED;
    }
  },
};

/** Returns what the compiler reports of the project, unless that is nothing, or the project has no tsconfig.json. */
function typeErrors(load: NodeRequire): string[] | undefined {
  const args = [load.resolve('typescript/bin/tsc'), '--noEmit', '--pretty', 'false'];
  const { stdout = '' } = existsSync('tsconfig.json') ? spawnSync(process.execPath, args, { encoding: 'utf8' }) : {};
  return stdout.trim() === '' ? undefined : stdout.trimEnd().split(/\r?\n/);
}
