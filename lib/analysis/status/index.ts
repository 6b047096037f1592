export * from './cluster-view';
export * from './diagnosis';
export * from './pods/pod-state';
export * from './solutions';
export * from './status';
export { leadsTo } from './dependencies';
export { gatesOf } from './pods/references';
export { DECLARED, OPERATOR_CLUSTER, constructName, isRunningJob } from './progress';
export { parsed } from './workloads';
