export * from './cloud-native-pg-database';
export * from './props';
