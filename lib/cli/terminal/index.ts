export * from './command';
export * from './confirm';
export * from './duration';
export * from './escape';
export * from './harm';
export * from './redraw';
export * from './sizes';
export * from './table';
