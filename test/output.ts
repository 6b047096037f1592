import { mkdtempSync, readFileSync, readdirSync, rmSync, statSync } from 'fs';
import { tmpdir } from 'os';
import { join } from 'path';
import { App, YamlOutputType } from 'cdk8s';
import { parseAllDocuments } from 'yaml';

/** The names of all values of `yamlOutputType`. */
export const OUTPUT_TYPES = Object.values(YamlOutputType)
  .filter((type): type is keyof typeof YamlOutputType => typeof type === 'string');

/** Calls `use` with an empty folder, which is deleted afterwards. */
export function inFolder<T>(use: (folder: string) => T): T {
  const folder = mkdtempSync(join(tmpdir(), 'cdk8s-patterns-'));
  try {
    return use(folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** The content of each file in a folder, in the order in which kubectl applies them. */
export function filesIn(folder: string): { [file: string]: string } {
  return Object.fromEntries(readdirSync(folder).sort().flatMap((name) => statSync(join(folder, name)).isFile()
    ? [[name, readFileSync(join(folder, name), 'utf8')]]
    : Object.entries(filesIn(join(folder, name))).map(([file, text]) => [`${name}/${file}`, text])));
}

/** Synthesises an app, and returns its files. */
export function synthesised(app: App): { [file: string]: string } {
  app.synth();
  return filesIn(app.outdir);
}

/** The documents of a YAML file. Throws if it is invalid. */
export function documentsIn(text: string, version: '1.1' | '1.2' = '1.1'): any[] {
  return parseAllDocuments(text, { version }).map((document) => {
    if (document.errors.length > 0) {
      throw document.errors[0];
    }
    return document.toJS();
  });
}
