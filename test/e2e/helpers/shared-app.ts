import { NAMESPACE, find, kubectl } from './cluster';
import { restartApp } from './start-app';

/** An annotation of the namespace, which ends with it. */
const DISCARDED = 'cdk8s-patterns/e2e-discarded';

/** Of the current file: each file has its own copy of the modules. */
let hasOwnApp = false;

/** Marks the app as unfit for other files. It is replaced only if another file needs it. */
export async function discardApp(): Promise<void> {
  if (await find(`namespace/${NAMESPACE}`)) await kubectl(['annotate', `namespace/${NAMESPACE}`, '--overwrite', `${DISCARDED}=true`]);
}

export async function isDiscarded(): Promise<boolean> {
  const namespace = await find(`namespace/${NAMESPACE}`);
  return namespace === undefined || namespace.metadata.annotations?.[DISCARDED] !== undefined;
}

/** Declares that a file starts an app of its own, such as one with another StorageClass. Call it outside of `describe`. */
export function withOwnApp(): void {
  hasOwnApp = true;
  afterAll(discardApp);
}

/** Starts the app that the files share, if the current file needs it and an earlier one has discarded it. */
export async function prepareApp(): Promise<void> {
  if (!hasOwnApp && await isDiscarded()) await restartApp();
}
