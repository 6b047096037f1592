import { existsSync } from 'fs';
import { isRevision } from '../manifests';
import { InputError, Invocation } from '../terminal';

/** The way out of a namespace that lacks what a command looks for. */
export const CHECK_PLACE = 'check the context and the namespace';

/** A database, a broker or a key-value store. */
export interface Named {
  readonly name: string;
  readonly namespace?: string;
}

/** What a command looks for, in the words of its errors. */
export interface Search {
  /** Such as `database with a drill`. */
  readonly what: string;
  /** Such as `the namespace shop`. */
  readonly where: string;
  /** The way out if there is none. */
  readonly otherwise?: string;
  /** Whether the name is needed even if there is only one. */
  readonly needsName?: boolean;
}

/** Returns the server called `NAME` or `NAMESPACE/NAME`, or without a name the only one. */
export function oneCalled<T extends Named>(wanted: string | undefined, all: T[], search: Search): T {
  const { what, where, otherwise = CHECK_PLACE, needsName } = search;
  const fullName = ({ name, namespace }: Named): string => namespace ? `${namespace}/${name}` : name;
  const found = all.filter((one) => wanted === undefined ? !needsName : [one.name, fullName(one)].includes(wanted));
  if (found.length === 1) {
    return found[0];
  }
  if (all.length === 0) {
    throw new InputError(`in ${where}, there is no ${what}: ${otherwise}`);
  }
  const isUnique = new Set(all.map(({ name }) => name)).size === all.length;
  throw new InputError(`NAME must be a ${what} of ${where}, got ${wanted === undefined ? 'none' : `'${wanted}'`}: `
    + `use one of ${all.map((one) => isUnique ? one.name : fullName(one)).join(', ')}`);
}

/** Divides the arguments into names of constructs and sources of manifests. In a stage, a plain word is a name. */
export function namesAndSources({ args, options }: Invocation): { names: string[]; sources: string[] } {
  const isName = (word: string): boolean => word !== 'dist' && /^[a-z0-9][a-z0-9-]*$/.test(word)
    && (options.stage !== undefined || !(existsSync(word) || isRevision(word)));
  const names = args.filter(isName);
  return { names, sources: args.filter((word) => !names.includes(word)) };
}

/** Returns the only name of a server, which `--instance` gives too, and the sources. */
export function nameAndSources(invocation: Invocation): { name?: string; sources: string[] } {
  const { names, sources } = namesAndSources(invocation);
  const all = [...names, ...invocation.options.instance === undefined ? [] : [invocation.options.instance]];
  if (all.length > 1) {
    throw new InputError(`the command takes one NAME, got ${all.join(' and ')}: run it for each`);
  }
  return { name: all[0], sources };
}
