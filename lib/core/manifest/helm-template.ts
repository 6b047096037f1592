import { existsSync } from 'fs';
import { basename, join, resolve } from 'path';

/** An action that is meant for Helm: it uses a built-in object or a named template, or it prints literal braces. */
const FOR_HELM = /\{\{[^}]*?(?<![\w)])\.(Values|Release|Chart|Capabilities|Files|Template)\.|\{\{-?\s*(include\s|`|\\?"\{\{)/;

/** Whether a folder has templates of a Helm chart, as with `cdk8s synth --format helm`. Helm also reads subfolders. */
export function isHelmTemplates(folder: string): boolean {
  const [path, parent] = [resolve(folder), resolve(folder, '..')];
  const isTop = basename(path) === 'templates' && existsSync(join(parent, 'Chart.yaml'));
  return isTop || (parent !== path && isHelmTemplates(parent));
}

/** Keeps Helm from evaluating the `{{` of alerts, dashboards and files. A document that has an action for Helm remains a template. */
export function escapeForHelm(document: string): string {
  return FOR_HELM.test(document) ? document : document.replace(/\{{2,}/g, '{{`$&`}}');
}
