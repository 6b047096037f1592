/** A copy needs the programs of the library, which most commands don't load. */
export const loadCopy = (): Promise<typeof import('./copy')> => import('./copy');
