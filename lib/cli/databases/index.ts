export { withClientCommands } from './clients';
export * from './dumps/dump';
export * from './dumps/load';
export * from './dumps/stream';
export * from './fed-program';
export * from './instance';
export * from './past/rows/write-rows';
export * from './products';
export * from './server';

/** A copy needs the programs of the library, which most commands don't load. */
export const loadCopy = (): Promise<typeof import('./past/copy')> => import('./past/copy');
