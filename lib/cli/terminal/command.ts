/** The exit codes of all commands. */
export enum ExitCode {
  OK = 0,
  /** The command ran, and its check failed. */
  FAILED = 1,
  /** The command has no result: its arguments or inputs are invalid, or a program that it needs failed. */
  ERROR = 2,
}

/** An error that the user can correct. Its message names the problem, the value and the solution. */
export class InputError extends Error {}

/** An option such as `--format json`. Without `value` and `choices`, it is a flag. */
export interface CommandOption {
  readonly description: string;
  /** The placeholder of the value in the help, such as `FILE`. */
  readonly value?: string;
  readonly choices?: string[];
  readonly default?: string;
  readonly short?: string;
  /** Another long name, which the help doesn't show. */
  readonly alias?: string;
  /** Whether the option can be repeated. Its value is a list then. */
  readonly multiple?: boolean;
}

/** The options that the script of a stage passes. */
export const STAGE_OPTIONS: Command['options'] = {
  stage: { value: 'NAME', description: 'The stage, which gives the cluster, the namespace and the manifests' },
  project: { value: 'FOLDER', description: 'The project of the stage, instead of the one around the current folder' },
};

/** Returns the option `--format`, which also has kubectl's names. The first choice is its default. */
export function formatOption(choices: string[]): CommandOption {
  return { choices, default: choices[0], short: 'o', alias: 'output', description: 'The format of the result' };
}

/** The streams of a command. All methods add a line break. */
export interface Terminal {
  /** Writes a result to standard output, without escaping. */
  readonly print: (text: string) => void;
  /** Writes one line to standard error, with control characters escaped. */
  readonly warn: (line: string) => void;
  /** Replaces the lines of its previous call on the screen. It is missing if standard error is no terminal. */
  readonly redraw?: (lines: string[]) => void;
  /** Prompts for yes or no. It is missing if standard input or standard error is no terminal. */
  readonly confirm?: (question: string, signal: AbortSignal) => Promise<boolean>;
  /** Prompts for a line. It is missing when `confirm` is. */
  readonly ask?: (question: string) => Promise<string>;
}

/** One call of a command. */
export interface Invocation extends Terminal {
  readonly args: string[];
  /** The last ones of `args`, which follow `--`. */
  readonly passed?: string[];
  readonly options: { readonly [name: string]: any };
}

/** A subcommand of `cdk8s-patterns`. */
export interface Command {
  /** The forms of the arguments, such as `OLD NEW`. */
  readonly usage: string[];
  /** The help below the options. */
  readonly details?: string;
  readonly options: { readonly [name: string]: CommandOption };
  /** The number of arguments before a command of the user, whose options must follow `--`. */
  readonly ownArguments?: number;
  /** Whether all words but the declared options are arguments, for another program. */
  readonly passesOn?: boolean;
  /** Whether it ends with the exit code of a program that it runs. */
  readonly returnsCode?: boolean;
  run(invocation: Invocation): ExitCode | Promise<ExitCode>;
}
