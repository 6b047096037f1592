export * from './parameters';
export * from './pooler';
export * from './pools';
export * from './props';
export * from './resolve-pooler';
export * from './session-reset';
