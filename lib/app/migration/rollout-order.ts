import type { IConstruct } from 'constructs';
import { Slot } from '../../core';

const ORDER = new Slot<RolloutOrder>('order');

/** The dependency graph of the migrations and workloads of an app. */
export class RolloutOrder {
  public static of(scope: IConstruct): RolloutOrder {
    return ORDER.ensure(scope.node.root, () => new RolloutOrder());
  }

  private readonly before = new Map<IConstruct, Set<IConstruct>>();

  public add(first: IConstruct, then: IConstruct): void {
    this.before.set(then, (this.before.get(then) ?? new Set()).add(first));
  }

  /** Returns a cycle through `start`, in rollout order, if there is one. */
  public cycle(start: IConstruct, path: IConstruct[] = [start]): IConstruct[] | undefined {
    for (const first of this.before.get(path[0]) ?? []) {
      if (first === start) {
        return [start, ...path];
      }
      const found = path.includes(first) ? undefined : this.cycle(start, [first, ...path]);
      if (found !== undefined) {
        return found;
      }
    }
    return undefined;
  }

  /** Returns the level of the workload that contains a construct. */
  public levelOfOwner(construct: IConstruct): number {
    return Math.max(...construct.node.scopes.map((scope) => this.level(scope)));
  }

  /** Returns the length of the longest chain of predecessors: 0 for a construct that has none. */
  public level(construct: IConstruct, path: IConstruct[] = [construct]): number {
    const first = [...this.before.get(construct) ?? []].filter((other) => !path.includes(other));
    return Math.max(0, ...first.map((other) => this.level(other, [...path, other]) + 1));
  }
}
