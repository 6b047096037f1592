import { App, Chart, YamlOutputType } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import type { IConstruct } from 'constructs';
import { rejectNow } from '..';
import { escapeForHelm, isHelmTemplates } from './helm-template';
import { PatternApp } from './pattern-app';

const WAY_OUT = 'create the app with `new PatternApp()`';

/** Warns of objects that a plain `App` writes to the same file, because their kind and name are the same. */
export function checkSharedFiles(root: IConstruct, objects: ApiObject[]): void {
  const { yamlOutputType } = App.of(root);
  const hasFolders = yamlOutputType === YamlOutputType.FOLDER_PER_CHART_FILE_PER_RESOURCE;
  if (PatternApp._contains(root) || !(hasFolders || yamlOutputType === YamlOutputType.FILE_PER_RESOURCE)) {
    return;
  }
  const files = new Map<string, ApiObject>();
  for (const object of objects) {
    const { kind, name, apiGroup, metadata } = object;
    const first = files.getOrInsertComputed(`${hasFolders ? Chart.of(object).node.path : ''}/${kind}.${name}`, () => object);
    // two definitions of one object are an error
    if (first.metadata.namespace !== metadata.namespace || first.apiGroup !== apiGroup) {
      rejectNow(object,
        `an App writes this ${kind} and ${first.node.path} to the same file, so one of them is lost: ${WAY_OUT}`);
    }
  }
}

/** Warns of `{{` in an object that a plain `App` writes to a Helm chart as it is. */
export function checkHelmActions(object: ApiObject, json: string): void {
  if (json.includes('{{') && isHelmTemplates(App.of(object).outdir) && escapeForHelm(json) !== json) {
    rejectNow(object, `Helm evaluates the {{ in this ${object.kind}, which an App doesn't escape: ${WAY_OUT}`);
  }
}
