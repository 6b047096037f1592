export * from './package-info';
export * from './process';
export * from './program';
export * from './script';
export * from './signals';
export * from './waiting';
