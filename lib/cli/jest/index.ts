export { matchers } from './matchers';
export type { ManifestSource, SafeUpdateOptions } from './matchers';
export * from './program-digests';
