export * from './diagram';
export * from './mermaid';
export * from './svg';
