export * from './engine';
export * from './extensions';
export * from './image';
export * from './initdb';
export * from './logical-slots';
export * from './parameter-check';
export * from './tuning';
export * from './version';
