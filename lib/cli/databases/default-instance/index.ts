export * from './default-instance';
