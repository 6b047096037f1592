import { Line, asksForHelp, checkAmbiguity, lineOf, parse } from './arguments';
import { COMMANDS, CommandEntry } from './commands';
import { helpOf, overview } from './help';
import { adviceOnRights } from './missing-rights';
import { packageInfo } from './system';
import { ExitCode, InputError, Terminal } from './terminal';

/** Runs `cdk8s-patterns` with the arguments. Never throws, so that a crash can't be mistaken for a failed check. */
export async function run(argv: string[], terminal: Terminal, commands = COMMANDS): Promise<ExitCode> {
  const line = lineOf(argv);
  try {
    return await dispatch(line, terminal, commands);
  } catch (error: any) {
    const lines = error instanceof InputError ? [`error: ${error.message}`] : `unexpected error: ${error?.stack ?? error}`.split('\n');
    // `prove` names the rights that it needs itself
    [...lines, ...line.name === 'prove' ? [] : adviceOnRights(lines[0])].forEach((text) => terminal.warn(text));
    return ExitCode.ERROR;
  }
}

async function dispatch(line: Line, terminal: Terminal, commands: CommandEntry[]): Promise<ExitCode> {
  const { name } = line;
  if (name === undefined || name === '--version' || asksForHelp(line)) {
    terminal.print(name === '--version' ? packageInfo().version : overview(commands));
    return name === undefined ? ExitCode.ERROR : ExitCode.OK;
  }
  const entry = commands.find((candidate) => candidate.name === name);
  if (!entry) {
    throw new InputError(`unknown command '${name}': use one of ${commands.map((known) => known.name).join(', ')}`);
  }
  const { command } = await entry.load();
  checkAmbiguity(line, command);
  if (asksForHelp(line, command)) {
    terminal.print(helpOf(entry, command));
    return ExitCode.OK;
  }
  return command.run({ ...terminal, ...parse(line, command) });
}
