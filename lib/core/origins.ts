import type { IConstruct } from 'constructs';
import { Slot } from './slot';

/** An error that was never thrown, whose stack shows where a construct was created. */
const ORIGIN = new Slot<Error>('origin');
/** The command `synth` reads this property of an error. */
const ORIGINS = Symbol.for('cdk8s-patterns.origins');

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
    const value = new Map(noted.map((construct) => [construct.node.path, ORIGIN.get(construct)!]));
    Reflect.defineProperty(Object(error), ORIGINS, { value, configurable: true });
    throw error;
  }
}
