import { CommandOption, InputError, Invocation } from './command';

/** A reason to expect that a command loses data, leaks it, or makes it wrong. */
export interface Harm {
  /** The value of `--allow` that accepts it. */
  readonly id: string;
  /** The problem, a colon, and the safe way on. */
  readonly message: string;
}

/** Returns the option `--allow` of a command that knows these harms. */
export function allowOption(ids: readonly string[]): CommandOption {
  return { choices: [...ids], multiple: true, description: 'Goes on despite the harm that has stopped the command' };
}

/** Throws unless `--allow` accepts each harm. Call it before the first change. */
export function stopAt({ options, warn }: Pick<Invocation, 'options' | 'warn'>, harms: Harm[]): void {
  const open = harms.filter(({ id }) => !options.allow?.includes(id));
  if (open.length === 0) {
    harms.forEach(({ id, message }) => warn(`allowed (${id}): ${message}`));
    return;
  }
  open.slice(0, -1).forEach(({ message }) => warn(`error: ${message}`));
  const flags = [...new Set(open.map(({ id }) => `--allow ${id}`))].join(' ');
  throw new InputError(`${open.at(-1)!.message}. Nothing was changed. To go on all the same, add ${flags}`);
}
