import { App, LazyResolver } from 'cdk8s';
import type { IConstruct } from 'constructs';

function secondCopyOf(peer: string): Error {
  return new Error(`cdk8s-patterns and your program use different copies of the package '${peer}', as after npm link `
    + 'or npm install of a folder: run `npm run build && npm pack` in the checkout, and install the .tgz file, or run `npm dedupe`');
}

/** Rejects an app of another copy of cdk8s, which can't render the lazy values of this one. */
export function checkCopyOfCdk8s(scope: IConstruct): void {
  if (App.of(scope).resolvers?.every((resolver) => !(resolver instanceof LazyResolver))) {
    throw secondCopyOf('cdk8s');
  }
}

/**
 * A chart of a newer copy of constructs reads the private field `_scopes` of its app, and fails with a TypeError if an
 * older copy has created the app. No code of the library runs in between, so only this field can explain the failure.
 */
export function explainCopyOfConstructs({ node }: App): void {
  if (!('_scopes' in node)) {
    Object.defineProperty(node, '_scopes', {
      get: () => {
        throw secondCopyOf('constructs');
      },
    });
  }
}
