export * from './topology-command';
