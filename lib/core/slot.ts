import type { IConstruct } from 'constructs';

/**
 * A value that the library keeps for a construct. It is stored in the construct, so it ends with the app. State of a
 * whole app belongs to its root.
 */
export class Slot<T> {
  private readonly key: symbol;

  /** Two copies of the library in one app share the slots with the same name. */
  public constructor(name: string) {
    this.key = Symbol.for(`cdk8s-patterns.${name}`);
  }

  public get(owner: IConstruct): T | undefined {
    return (owner as any)[this.key];
  }

  public has(owner: IConstruct): boolean {
    return this.key in owner;
  }

  public set(owner: IConstruct, value: T): void {
    (owner as any)[this.key] = value;
  }

  /** Returns the value, and creates it at the first call. */
  public ensure(owner: IConstruct, create: () => T): T {
    return ((owner as any)[this.key] ??= create());
  }
}
