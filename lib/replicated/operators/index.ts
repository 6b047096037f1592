export * from './operator';
export * from './operator-pods';
