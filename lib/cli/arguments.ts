import { parseArgs } from 'util';
import { commandLine } from '../analysis/objects';
import { Command, InputError, Invocation } from './terminal';

/** The options that may also come before the name of the command, as the script of a stage passes them. */
const LEADING = /^(?:--(?:stage|project|context|kubeconfig|namespace)(=)?|-n$)/;
const HELP = ['--help', '-h'];

/** A command line, divided at the name of its command. */
export interface Line {
  readonly leading: string[];
  readonly name?: string;
  readonly rest: string[];
}

/** Finds the name of the command. `help NAME` is `NAME --help`. */
export function lineOf(argv: string[]): Line {
  let start = 0;
  for (let match = LEADING.exec(argv[start] ?? ''); match; match = LEADING.exec(argv[start] ?? '')) {
    start += match[1] ? 1 : 2;
  }
  const words = argv.slice(start);
  const [name, ...rest] = words[0] === 'help' ? [...words.slice(1), '--help'] : words;
  return { leading: argv.slice(0, start), name, rest };
}

/** Whether the user requests the help of this program, and not that of a program that it runs. */
export function asksForHelp({ name, rest }: Line, command?: Command): boolean {
  if (command === undefined) {
    return HELP.includes(name!);
  }
  const own = command.passesOn ? rest.slice(0, 1) : rest.includes('--') ? rest.slice(0, rest.indexOf('--')) : rest;
  return own.some((word) => HELP.includes(word));
}

/** Throws if an option follows the start of the user's own command without `--`, because it may be meant for either. */
export function checkAmbiguity({ name, rest }: Line, command: Command): void {
  if (command.ownArguments === undefined) {
    return;
  }
  const { tokens } = parseArgs({ args: rest, options: configOf(command), strict: false, tokens: true });
  const start = tokens.filter(({ kind }) => kind === 'positional')[command.ownArguments]?.index ?? Infinity;
  const option = tokens.find(({ kind, index }) => kind === 'option' && index > start);
  if (option !== undefined) {
    const meant = commandLine(name!, ...rest.slice(0, start), '--', ...rest.slice(start));
    throw new InputError(`${rest[option.index]} can be an option of ${name} or of ${rest[start]}: `
      + `put those of ${name} first, and -- before your command, as in ${meant}`);
  }
}

/** Returns the arguments and the checked options of a command. */
export function parse(line: Line, command: Command): Pick<Invocation, 'args' | 'passed' | 'options'> {
  const { leading, name, rest } = line;
  if (command.options.stage === undefined && leading.some((word) => word.startsWith('--stage'))) {
    throw new InputError(`${name} works on no stage: run it as npx --no-install cdk8s-patterns ${name}`);
  }
  const { own, foreign } = command.passesOn ? divided(rest, command) : { own: rest, foreign: [] };
  let parsed: { positionals: string[]; values: any };
  try {
    parsed = parseArgs({ args: [...leading, ...own], options: configOf(command), allowPositionals: true });
  } catch (error: any) {
    const [sentence] = error.message.split(/\.\s/);
    throw new InputError(`${sentence[0].toLowerCase()}${sentence.slice(1)}: see cdk8s-patterns ${name} --help`);
  }
  const options = Object.entries(command.options).map(([option, { choices, multiple, alias, default: fallback }]) => {
    const given: string[] = [option, ...alias ? [alias] : []].flatMap((one) => parsed.values[one] ?? []);
    const values = given.length > 0 || fallback === undefined ? given : [fallback];
    const invalid = values.find((value) => value === '' || (choices && !choices.includes(value)));
    if (invalid !== undefined) {
      const rule = choices ? `be one of ${choices.join(', ')}` : 'have a value';
      throw new InputError(`--${option} must ${rule}, got '${invalid}'`);
    }
    if (!multiple && values.length > 1) {
      throw new InputError(`--${option} is given ${values.length} times: give it once`);
    }
    return [option, multiple ? values : values[0]];
  });
  const passed = rest.includes('--') ? rest.slice(rest.indexOf('--') + 1) : [];
  return { args: [...parsed.positionals, ...foreign], passed, options: Object.fromEntries(options) };
}

/** Separates the declared options, which all have a value, from the words for another program. */
function divided(words: string[], command: Command): { own: string[]; foreign: string[] } {
  const declared = Object.entries(command.options)
    .flatMap(([name, { short }]) => [`--${name}`, ...short ? [`-${short}`] : []]);
  const [own, foreign, queue]: string[][] = [[], [], [...words]];
  while (queue.length > 0 && queue[0] !== '--') {
    const word = queue.shift()!;
    const [, flag, value] = /^(--[^=]*|-.)=?(.*)$/s.exec(word) ?? [];
    if (declared.includes(flag)) {
      own.push(flag, word === flag ? queue.shift() ?? '' : value);
    } else {
      foreign.push(word);
    }
  }
  return { own, foreign: [...foreign, ...queue] };
}

function configOf({ options }: Command): { [name: string]: { type: 'string' | 'boolean'; multiple: true } } {
  return Object.fromEntries(Object.entries(options).flatMap(([name, { value, choices, short, alias }]) => {
    const config = { type: value || choices ? 'string' as const : 'boolean' as const, multiple: true as const };
    return [[name, { ...config, ...short && { short } }], ...alias ? [[alias, config]] : []];
  }));
}
