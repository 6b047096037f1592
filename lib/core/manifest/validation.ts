import type { IConstruct } from 'constructs';

/** Throws the errors of constructs, if they have any, in the words of cdk8s. */
export function throwErrors(constructs: IConstruct[], errorsOf: (construct: IConstruct) => string[]): void {
  const errors = constructs.flatMap((one) => errorsOf(one).map((error) => `[${one.node.path}] ${error}`));
  if (errors.length > 0) {
    throw new Error(`Validation failed with the following errors:\n  ${errors.join('\n  ')}`);
  }
}
