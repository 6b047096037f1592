export * from './cluster-view';
export * from './diagnosis';
export * from './pods/pod-state';
export * from './solutions';
export * from './status';
export { DECLARED } from './progress';
