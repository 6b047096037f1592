export * from './narrator';
export * from './reader';
export * from './text';
export * from './wait';
