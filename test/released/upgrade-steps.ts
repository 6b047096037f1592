import type { Programs } from './release';

/** The upgrade steps since the last release, as a user applies them to a file of a program. CHANGELOG.md has each. */
const STEPS: ((text: string, path: string) => string)[] = [];

/** Returns the programs after these steps. */
export function afterUpgradeSteps({ entryPoints, files }: Programs): Programs {
  const upgraded = Object.entries(files).map(([path, file]) =>
    [path, 'text' in file ? { text: STEPS.reduce((text, step) => step(text, path), file.text) } : file]);
  return { entryPoints, files: Object.fromEntries(upgraded) };
}
