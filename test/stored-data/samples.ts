import { readFileSync } from 'fs';
import { join } from 'path';

/** Returns the path of a sample. README.md says how each was written. */
export const samplePath = (name: string): string => join(__dirname, 'samples', name);

/** Returns the Kubernetes objects of a sample. */
export const sampleObjects = (name: string): any[] => JSON.parse(readFileSync(samplePath(name), 'utf8'));
