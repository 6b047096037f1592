export * from './charts';
export * from './leftovers';
export * from './order';
export * from './ownership';
export * from './probe-watch';
export * from './record';
export * from './rollback';
export { hasStarted } from './started';
