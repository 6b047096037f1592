import { createHash } from 'crypto';
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'fs';
import { join } from 'path';
import { App, Yaml } from 'cdk8s';
import type { IConstruct } from 'constructs';
import { PatternApp } from '../lib';
import { toYaml } from '../lib/core/manifest';

/** The digests of the saved objects, also those of other test files. Most objects of a test are those of an earlier one. */
let saved: Set<string> | undefined;
const digestOf = (text: string) => createHash('sha256').update(text).digest('hex').slice(0, 16);

/** Saves the rendered objects to the folder `RENDERED`, if it is set, for tests with parsers in other languages. */
export function keepRendered(scope: IConstruct, all: any[]): void {
  const folder = process.env.RENDERED;
  if (folder === undefined) {
    return;
  }
  const isPatternApp = App.of(scope) instanceof PatternApp;
  const list = join(folder, 'digests');
  const known = saved ??= new Set(existsSync(list) ? readFileSync(list, 'utf8').split('\n') : []);
  const entries = all.map((object) => [digestOf(JSON.stringify([isPatternApp, object])), object] as const);
  const added = new Map(entries.filter(([digest]) => !known.has(digest)));
  if (added.size === 0) {
    return;
  }
  const objects = [...added.values()];
  // in jest, structuredClone returns objects of another realm, which js-yaml doesn't take for plain ones
  const ours = objects.map((object) => toYaml(JSON.parse(JSON.stringify(object)))).join('---\n');
  const texts = isPatternApp ? [ours] : [ours, Yaml.stringify(...objects)];
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, `${digestOf(texts.join())}.json`), JSON.stringify({ Objects: objects, Texts: texts }));
  added.forEach((_, digest) => known.add(digest));
  appendFileSync(list, `${[...added.keys()].join('\n')}\n`);
}
