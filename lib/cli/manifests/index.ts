export * from './documents';
export * from './files';
export * from './git';
export * from './parse';
export * from './read';
export * from './report';
export * from './report-text';
