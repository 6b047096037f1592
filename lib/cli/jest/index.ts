export { matchers } from './matchers';
export type { ManifestSource } from './manifest-source';
export type { SafeUpdateOptions } from './matchers';
export * from './program-digests';
