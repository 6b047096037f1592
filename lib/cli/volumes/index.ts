export * from './claim';
export * from './transfer';
