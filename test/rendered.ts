import { createHash } from 'crypto';
import { mkdirSync, writeFileSync } from 'fs';
import { join } from 'path';
import { App, Yaml } from 'cdk8s';
import type { IConstruct } from 'constructs';
import { PatternApp } from '../lib';
import { toYaml } from '../lib/core/manifest';

/** The digests of the saved objects. Most objects of a test are those of the test before it. */
const saved = new Set<string>();
const digestOf = (text: string) => createHash('sha256').update(text).digest('hex').slice(0, 16);

/** Saves the rendered objects to the folder `RENDERED`, if it is set, for tests with parsers in other languages. */
export function keepRendered(scope: IConstruct, all: any[]): void {
  const folder = process.env.RENDERED;
  if (folder === undefined) {
    return;
  }
  const isPatternApp = App.of(scope) instanceof PatternApp;
  const objects = all.filter((object) => {
    const digest = digestOf(JSON.stringify([isPatternApp, object]));
    return !saved.has(digest) && saved.add(digest);
  });
  if (objects.length === 0) {
    return;
  }
  const ours = objects.map(toYaml).join('---\n');
  const texts = isPatternApp ? [ours] : [ours, Yaml.stringify(...objects)];
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, `${digestOf(texts.join())}.json`), JSON.stringify({ Objects: objects, Texts: texts }));
}
