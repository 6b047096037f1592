import { spawnSync } from 'child_process';
import { existsSync, readFileSync, rmSync } from 'fs';
import { createRequire } from 'module';
import { join, resolve } from 'path';
import { Command, ExitCode, InputError, STAGE_OPTIONS } from '../../terminal';
import { describeMistakes } from './mistakes';
import { adviceFor, loaderOf } from './program';

const OUTPUT = 'dist';
/** Enough to reach the user's code from the deepest check. */
const STACK_FRAMES = 100;

/** `cdk8s-patterns synth`. */
export const command: Command = {
  usage: ['[FILE]'],
  details: `FILE defaults to main.ts. Like cdk8s synth, the command first deletes ${OUTPUT}/. With the variable `
    + 'CDK8S_OUTDIR, it writes to that folder, and deletes nothing. It checks the types only '
    + 'if the program fails.',
  options: STAGE_OPTIONS,
  async run(invocation) {
    const { args: [file = 'main.ts', ...more], options, warn } = invocation;
    if (more.length > 0) {
      throw new InputError(`synth takes one file, got '${file}' and '${more[0]}': choose a stage with STAGE=NAME`);
    }
    // the usual call doesn't load the code for clusters
    const stage = options.stage ?? options.project
      ? (await import('../../cluster')).ProjectStage.named(invocation) : undefined;
    if (stage !== undefined) {
      process.chdir(stage.targets.folder);
      process.env.STAGE = stage.name;
    }
    if (!existsSync(file)) {
      throw new InputError(`'${file}' doesn't exist: run the command in the project's folder, or name the program`);
    }
    const load = loaderOf(resolve(file));
    if (!process.env.CDK8S_OUTDIR) {
      rmSync(OUTPUT, { recursive: true, force: true });
      process.env.CDK8S_OUTDIR = OUTPUT;
    }
    Error.stackTraceLimit = STACK_FRAMES;
    try {
      await load();
      return ExitCode.OK;
    } catch (error) {
      const mistakes = describeMistakes(error instanceof Error ? error : new Error(String(error)));
      // the compiler names the line of a wrong value, and the library only the construct that uses it
      [...typeErrors(createRequire(resolve(file))), ...mistakes, ...adviceFor(error)].forEach((line) => warn(line));
      return ExitCode.FAILED;
    }
  },
};

/** Returns what the compiler reports of the project, if that has one, and a tsconfig.json. */
function typeErrors(load: NodeRequire): string[] {
  // TypeScript 7 doesn't export its program
  const folder = load.resolve.paths('typescript')!.map((path) => join(path, 'typescript'))
    .find((path) => existsSync(join(path, 'package.json')));
  const program = folder && JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')).bin?.tsc;
  if (!program || !existsSync('tsconfig.json')) {
    return [];
  }
  const args = [join(folder!, program), '--noEmit', '--pretty', 'false'];
  return spawnSync(process.execPath, args, { encoding: 'utf8' }).stdout?.split(/\r?\n/).filter(Boolean) ?? [];
}
