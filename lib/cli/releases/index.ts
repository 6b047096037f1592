export * from './history';
export * from './preparation';
export * from './record-store';
export * from './rollout';
export * from './site';
export * from './writer';
