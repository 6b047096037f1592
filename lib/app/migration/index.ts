export * from './migration';
export * from './ordering';
