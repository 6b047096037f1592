export * from './job-program';
export * from './listing-pod';
export * from './location';
export * from './manual-run';
export * from './secret-backups';
export * from './temporary-pod';
