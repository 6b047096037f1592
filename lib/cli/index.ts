export * from './cluster';
export * from './manifests';
export * from './terminal';
