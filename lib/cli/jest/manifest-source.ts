import type { KubeObject } from '../../analysis/objects';
import { parseManifests, readManifests } from '..';

/** A cdk8s `App` or `Chart`, objects, YAML with several lines, a file, a folder, or `REVISION:PATH` in git. */
export type ManifestSource = string | readonly object[] | { toJson(): unknown } | { synthYaml(): string };

/** Returns the objects of a source. `name`: what it is called in error messages. */
export function objectsOf(source: any, name: string): KubeObject[] {
  if (typeof source === 'string' && !source.includes('\n')) {
    return readManifests(source, console.warn).objects;
  }
  const rendered = source?.synthYaml?.() ?? source?.toJson?.() ?? source;
  if (typeof rendered !== 'string' && !Array.isArray(rendered)) {
    throw new Error(`${name} must be an App, a Chart, a list of objects, YAML or a path`);
  }
  const text = typeof rendered === 'string' ? rendered
    : rendered.map((object) => JSON.stringify(object)).join('\n');
  return parseManifests([{ path: name, content: Buffer.from(text), inFolder: false }], console.warn).objects;
}
