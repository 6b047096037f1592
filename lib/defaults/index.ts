export * from './cluster-profile';
export * from './cluster-profile-props';
export * from './explanation';
export * from './pattern-defaults';
export * from './pattern-defaults-props';
export * from './stage';
