import type { CommandEntry } from './commands';
import type { Command, CommandOption } from './terminal';

const EXIT_CODES = 'Exit codes: 0 success, 1 the check failed, 2 invalid input or another error.';

/** Returns the list of commands. */
export function overview(commands: CommandEntry[]): string {
  return [
    'Usage: cdk8s-patterns COMMAND [options]',
    `Commands:\n${columns(commands.map(({ name, summary }) => [name, summary]))}`,
    `Options:\n${columns([['-h, --help', 'Shows this help, or the help of a command'], ['--version', 'Shows the version']])}`,
    EXIT_CODES,
  ].join('\n\n');
}

/** Returns the help of one command. */
export function helpOf({ name, summary }: CommandEntry, { usage, options, details }: Command): string {
  return [
    `Usage: ${usage.map((form) => `cdk8s-patterns ${name} ${form}${form.includes('[options]') ? '' : ' [options]'}`).join('\n       ')}`,
    summary,
    `Options:\n${columns(Object.entries(options).map(optionRow))}`,
    ...details ? [details] : [],
    EXIT_CODES,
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
