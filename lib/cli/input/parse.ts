import { KubeObject, isMap, isStandard } from '../../analysis/objects';
import { InputError } from '../command';
import { DocumentParser, notRendered } from './documents';
import type { SourceFile } from './files';
import { shapeProblem } from './shape';

/** Helm's built-in objects. Other double braces are common in rendered manifests, for example in Prometheus rules. */
const HELM_ACTION = /\{\{[^{}]{0,200}(?<![\w)])\.(Values|Release|Chart)\.|\{\{-? *include "/;

/** The place of an object in a source. */
export interface Origin {
  readonly file: string;
  readonly line: number;
  readonly revision?: string;
}

/** The objects of a source, with lists unpacked. */
export interface Manifests {
  readonly objects: KubeObject[];
  readonly origins: Map<KubeObject, Origin>;
}

/** Parses files. A file in a folder that has no Kubernetes object, such as `values.yaml`, is skipped with a warning. */
export function parseManifests(files: SourceFile[], warn: (line: string) => void): Manifests {
  const [parser, origins] = [new DocumentParser(), new Map<KubeObject, Origin>()];
  for (const { path, content, inFolder, revision } of files) {
    const name = revision ? `${revision}:${path}` : path;
    const found = parser.parse(decode(content, name), name).flatMap(({ value, line }) => unpack(value).map((item) => ({ item, line })));
    if (/(^|[/\\])kustomization\.ya?ml$/.test(path) && found.some(({ item }) => changesResources(item))) {
      throw new InputError(`${name} is a kustomization that wasn't built: give the output of 'kubectl kustomize'`);
    }
    if (inFolder && found.length > 0 && !found.some(({ item }) => resemblesObject(item))) {
      warn(`warning: ${name} has no Kubernetes objects, and is skipped`);
    } else {
      found.forEach(({ item, line }) => origins.set(checked(item, `${name}:${line}`), { file: path, line, ...revision && { revision } }));
    }
  }
  return { objects: [...origins.keys()], origins };
}

/** PowerShell redirects output as UTF-16. */
function decode(content: Buffer, name: string): string {
  const text = content.toString(content[0] === 0xff && content[1] === 0xfe ? 'utf16le' : 'utf8').replace(/^\ufeff/, '');
  if (text.includes('\0')) {
    throw new InputError(`${name} is a binary file: give Kubernetes manifests in YAML or JSON`);
  }
  return text;
}

function unpack(value: any): any[] {
  if (isMap(value) && typeof value.kind === 'string' && value.kind.endsWith('List') && 'items' in value) {
    // the items of a typed list, such as a PodList, have no kind
    const type = value.kind === 'List' ? {} : { apiVersion: value.apiVersion, kind: value.kind.replace(/List$/, '') };
    return unpack(value.items ?? []).map((item) => ({ ...type, ...item }));
  }
  return Array.isArray(value) ? value.flatMap(unpack) : [value];
}

function changesResources(kustomization: any): boolean {
  return Object.keys(kustomization ?? {}).some((field) => !['apiVersion', 'kind', 'metadata', 'resources'].includes(field));
}

function resemblesObject(value: any): boolean {
  return ['apiVersion', 'kind', 'metadata', 'spec'].filter((field) => value?.[field]).length > 1 && !`${value.apiVersion}`.startsWith('kustomize.config.');
}

function checked(value: any, place: string): KubeObject {
  const missing = ['apiVersion', 'kind'].find((field) => typeof value?.[field] !== 'string' || value[field] === '')
    ?? (value.metadata?.name || value.metadata?.generateName ? undefined : 'metadata.name');
  if (missing) {
    throw new InputError(`${place} is not a Kubernetes object, because it has no ${missing}: give rendered manifests`);
  }
  const { name, namespace, labels } = value.metadata;
  if (JSON.stringify([name, namespace, labels]).includes('{{') || (isStandard(value) && value.kind !== 'CustomResourceDefinition' && hasHelmAction(value))) {
    throw notRendered(place);
  }
  const problem = shapeProblem(value);
  if (problem) {
    throw new InputError(`${place} is not a valid ${value.kind}: ${problem}`);
  }
  return value;
}

/** Ignores embedded files, which may be templates for the program that reads them. */
function hasHelmAction(value: any): boolean {
  return typeof value === 'string' ? !value.includes('\n') && HELM_ACTION.test(value) : Object.values(value ?? {}).some(hasHelmAction);
}
