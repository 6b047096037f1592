export * from './command-line';
export * from './for-terminal';
export * from './kube-object';
export * from './label-selector';
export * from './merge-keys';
export * from './origin';
export * from './parse-quantity';
export * from './pod-template';
