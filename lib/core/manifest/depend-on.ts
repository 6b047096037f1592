import { Dependable } from 'constructs';
import type { IConstruct } from 'constructs';

/** Makes a construct depend on constructs that are known only at synthesis, without a change of the tree then. */
export function dependOn(source: IConstruct, targets: () => IConstruct[]): void {
  const dependency = {};
  Dependable.implement(dependency, {
    get dependencyRoots(): IConstruct[] {
      return targets();
    },
  });
  source.node.addDependency(dependency);
}
