export * from './package-info';
export * from './process';
export * from './program';
export * from './waiting';
