import { readFileSync } from 'fs';
import { join } from 'path';
import { allowanceProblem } from '../../lib/analysis/updates';
import { Command, ExitCode, InputError, Invocation } from '../../lib/cli';
import { COMMANDS } from '../../lib/cli/commands';
import { parseTime } from '../../lib/cli/databases/past/time';
import { run } from '../../lib/cli/run';
import { secondsOf } from '../../lib/cli/terminal';
import { MANUAL } from '../markdown';

/** A command in a block or in backticks, up to the end of its line or an operator of the shell. */
const COMMAND_LINE = /(?:(?:--no-install |`|^)cdk8s-patterns|bin\/(?:development|staging|production|preview)) ((?:'[^'\n]*'|"[^"\n]*"|[^`\n|&;<>#)])+)/gm;
const WORD = /(?:'[^']*'|"[^"]*"|\S)+/g;

function checkValues(command: Command, { options }: Invocation): ExitCode {
  if (options.at !== undefined && !options.at.startsWith('$')) parseTime(options.at, Date.now());
  Object.keys(options).filter((name) => name !== 'at' && options[name] && command.options[name].value === 'TIME')
    .forEach((name) => secondsOf(options, name));
  const problem = options.allow?.map(allowanceProblem).find(Boolean);
  if (problem) throw new InputError(problem);
  return ExitCode.OK;
}

/** Returns the errors of the command's parser, and runs nothing. */
async function errorsOf(line: string): Promise<string[]> {
  const commands = COMMANDS.map((entry) => ({
    ...entry,
    load: () => entry.load().then(({ command }) => ({ command: { ...command, run: (invocation: Invocation) => checkValues(command, invocation) } })),
  }));
  const errors: string[] = [];
  await run(line.match(WORD)!.map((word) => word.replace(/['"]/g, '')), { print: () => {}, warn: (error) => errors.push(`${line}: ${error}`) }, commands);
  return errors;
}

test('every command line in the docs parses', async () => {
  const pages = [...MANUAL, 'README.md', 'CHANGELOG.md'].map((page) => readFileSync(join(__dirname, '../..', page), 'utf8').replace(/\\\n/g, ' '));
  const lines = pages.flatMap((page) => [...page.matchAll(COMMAND_LINE)].map(([, line]) => line))
    .filter((line) => !/^--stage \w+$/.test(line));

  expect(COMMANDS.filter(({ name }) => !lines.some((line) => line.startsWith(name)))).toEqual([]);
  expect((await Promise.all(lines.map(errorsOf))).flat()).toEqual([]);
});

test.each([
  ['deplo', 1], ['deploy --wait', 1], ['deploy --allow all', 1], ['status --timeout 2w', 1], ['status --timeout 36h', 0], ['shell a -- -x', 0],
])('the line "%s" has %i errors', async (line, count) => {
  expect(await errorsOf(line)).toHaveLength(count);
});
