import { parseArgs } from 'util';
import { COMMANDS, CommandEntry } from './commands';
import { helpOf, overview } from './help';
import { adviceOnRights } from './missing-rights';
import { packageInfo } from './system';
import { Command, ExitCode, InputError, Invocation, Terminal } from './terminal';

const HELP = ['--help', '-h'];

/** Runs `cdk8s-patterns` with the arguments. Never throws, so that a crash can't be mistaken for a failed check. */
export async function run(argv: string[], terminal: Terminal, commands = COMMANDS): Promise<ExitCode> {
  try {
    return await dispatch(argv[0] === 'help' ? [...argv.slice(1), '--help'] : argv, terminal, commands);
  } catch (error: any) {
    const lines = error instanceof InputError ? [`error: ${error.message}`] : `unexpected error: ${error?.stack ?? error}`.split('\n');
    // `prove` names the rights that it needs itself
    [...lines, ...argv[0] === 'prove' ? [] : adviceOnRights(lines[0])].forEach((line) => terminal.warn(line));
    return ExitCode.ERROR;
  }
}

async function dispatch([name, ...argv]: string[], terminal: Terminal, commands: CommandEntry[]): Promise<ExitCode> {
  if (name === undefined || name === '--version' || HELP.includes(name)) {
    terminal.print(name === '--version' ? packageInfo().version : overview(commands));
    return name === undefined ? ExitCode.ERROR : ExitCode.OK;
  }
  const entry = commands.find((candidate) => candidate.name === name);
  if (!entry) {
    throw new InputError(`unknown command '${name}': use one of ${commands.map((known) => known.name).join(', ')}`);
  }
  const { command } = await entry.load();
  const own = argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv;
  if (own.some((word) => HELP.includes(word))) {
    terminal.print(helpOf(entry, command));
    return ExitCode.OK;
  }
  return command.run({ ...terminal, ...parse(name, command, argv) });
}

function parse(name: string, command: Command, argv: string[]): Pick<Invocation, 'args' | 'passed' | 'options'> {
  const declared = Object.entries(command.options);
  const config = Object.fromEntries(declared.map(([option, { value, choices, short }]) =>
    [option, { type: value || choices ? 'string' as const : 'boolean' as const, multiple: true, ...short && { short } }]));
  let parsed: { positionals: string[]; values: any };
  try {
    parsed = parseArgs({ args: argv, options: config, allowPositionals: true });
  } catch (error: any) {
    const [sentence] = error.message.split(/\.\s/);
    throw new InputError(`${sentence[0].toLowerCase()}${sentence.slice(1)}: see cdk8s-patterns ${name} --help`);
  }
  const options = declared.map(([option, { choices, multiple, default: fallback }]) => {
    const values: string[] = parsed.values[option] ?? (fallback === undefined ? [] : [fallback]);
    const invalid = values.find((value) => value === '' || (choices && !choices.includes(value)));
    if (invalid !== undefined) {
      throw new InputError(`--${option} must ${choices ? `be one of ${choices.join(', ')}` : 'have a value'}, got '${invalid}'`);
    }
    if (!multiple && values.length > 1) {
      throw new InputError(`--${option} is given ${values.length} times: give it once`);
    }
    return [option, multiple ? values : values[0]];
  });
  const passed = argv.includes('--') ? argv.slice(argv.indexOf('--') + 1) : [];
  return { args: parsed.positionals, passed, options: Object.fromEntries(options) };
}
