export * from './documents';
export * from './files';
export * from './parse';
export * from './read';
export * from './report-text';
export * from './report';
