import { delimiter, dirname } from 'node:path';
import { run } from '../helpers/cluster';

const PATH = [...process.env.KUBECTL ? [dirname(process.env.KUBECTL)] : [], process.env.PATH].join(delimiter);
// a shell of the user has none of the variables that npm sets for a test
const VARIABLES = Object.entries({ ...process.env, PATH })
  .filter(([name]) => !/^npm_(package_|command|config_local_prefix)/.test(name));

/** Returns the arguments of `env` that run commands in a folder. */
export const shell = (commands: string, folder: string): string[] =>
  ['-i', ...VARIABLES.map((pair) => pair.join('=')),
    'bash', '--norc', '-euo', 'pipefail', '-c', `cd "$0"\n${commands}`, folder];

/** Runs commands as a user types them, and returns their output. */
export async function typeIn(folder: string, commands: string): Promise<string> {
  const { code, stdout, stderr } = await run('env', shell(commands, folder), { seconds: 900 });
  if (code !== 0) throw new Error(`exit ${code} of:\n${commands}\n${stdout.slice(-4000)}\n${stderr.slice(-2000)}`);
  return stdout + stderr;
}
