import type { CommandEntry } from './commands';
import type { Command, CommandOption } from './terminal';

const EXIT_CODES = 'Exit codes: 0 success, 1 the check failed, 2 invalid input or another error.';
const CODES_OF_PROGRAM = 'Exit codes: that of the program that it runs, or 2 for invalid input or another error.';

/** Returns the list of commands. */
export function overview(commands: CommandEntry[]): string {
  const width = Math.max(...commands.map(({ name }) => name.length));
  return [
    'Usage: cdk8s-patterns [--stage NAME] COMMAND [options]\n       bin/STAGE COMMAND [options], in a project of init',
    ...[...new Set(commands.map(({ group }) => group))].map((group) => `${group}:\n${
      columns(commands.filter((one) => one.group === group).map(({ name, summary }) => [name.padEnd(width), summary]))}`),
    `Options:\n${columns([['-h, --help', 'Shows this help, or the help of a command'], ['--version', 'Shows the version']])}`,
    `${EXIT_CODES}\nrun, shell and kubectl end with the exit code of their program.`,
  ].join('\n\n');
}

/** Returns the help of one command. */
export function helpOf({ name, summary }: CommandEntry, { usage, options, details, returnsCode }: Command): string {
  const forms = usage.map((form) =>
    ['cdk8s-patterns', name, form, form.includes('[options]') ? '' : '[options]'].filter(Boolean).join(' '));
  return [
    `Usage: ${forms.join('\n       ')}`,
    summary,
    `Options:\n${columns(Object.entries(options).map(optionRow))}`,
    ...details ? [details] : [],
    returnsCode ? CODES_OF_PROGRAM : EXIT_CODES,
  ].join('\n\n');
}

function optionRow([name, option]: [string, CommandOption]): string[] {
  return [
    `${option.short ? `-${option.short}, ` : ''}--${name} ${option.value ?? option.choices?.join('|') ?? ''}`,
    `${option.description}${option.default === undefined ? '' : ` (default: ${option.default})`}`,
  ];
}

function columns(rows: string[][]): string {
  const width = Math.max(...rows.map(([left]) => left.length));
  return rows.map(([left, right]) => `  ${left.padEnd(width)}  ${right}`).join('\n');
}
