export * from './capacity';
export * from './prices';
export * from './usage';
