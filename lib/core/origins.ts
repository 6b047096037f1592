import type { IConstruct } from 'constructs';
import { Slot } from './slot';

/** An error that was never thrown, whose stack shows where a construct was created. */
const ORIGIN = new Slot<Error>('origin');
/** The command has its own copy of this module. */
const ORIGINS = Symbol.for('cdk8s-patterns.origins');

/** Such errors, by the paths of their constructs. */
export type Origins = ReadonlyMap<string, Error>;

/** Remembers the callers of a constructor. Their stack is formatted only if it is read. */
export function noteOrigin(construct: IConstruct): void {
  ORIGIN.ensure(construct, () => new Error());
}

/** Runs a step of the synthesis. Its error gets the origins of all constructs, as a hidden property. */
export function withOrigins<T>(root: IConstruct, step: () => T): T {
  try {
    return step();
  } catch (error) {
    const noted = root.node.findAll().filter((construct) => ORIGIN.has(construct));
    const value: Origins = new Map(noted.map((construct) => [construct.node.path, ORIGIN.get(construct)!]));
    Reflect.defineProperty(Object(error), ORIGINS, { value, configurable: true });
    throw error;
  }
}

/** Returns the origins that `withOrigins` has given an error. */
export function originsOf(error: object): Origins {
  return Reflect.get(error, ORIGINS) ?? new Map();
}
