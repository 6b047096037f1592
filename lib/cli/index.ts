export * from './command';
export * from './diff/text';
export * from './escape';
export * from './input/cluster';
export * from './input/parse';
export * from './input/read';
export * from './kubectl';
