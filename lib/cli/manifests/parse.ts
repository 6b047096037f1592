import { KubeObject, isMap, isStandard } from '../../analysis/objects';
import { identityProblem } from '../../analysis/updates';
import { InputError } from '../terminal';
import { DocumentParser } from './documents';
import type { SourceFile } from './files';
import { shapeProblem } from './shape';
import { notRendered } from './yaml';

/** Helm's built-in objects. Other double braces are common in rendered manifests, for example in Prometheus rules. */
const HELM_ACTION = /\{\{[^{}]{0,200}(?<![\w)])\.(Values|Release|Chart)\.|\{\{-? *include "/;
/** Fields for any strings, which may be templates for the program that reads them. */
const FREE_TEXT = ['annotations', 'args', 'command', 'data', 'env', 'managedFields', 'parameters', 'status', 'stringData'];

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
    const found = parser.parse(content, name).flatMap(({ value, line, itemLines }) => unpack(value, line, itemLines));
    if (/(^|[/\\])kustomization\.ya?ml$/.test(path) && found.some(({ item }) => changesResources(item))) {
      throw new InputError(`${name} is a kustomization that wasn't built: give the output of 'kubectl kustomize'`);
    }
    if (inFolder && found.length > 0 && !found.some(({ item }) => resemblesObject(item))) {
      warn(`warning: ${name} has no Kubernetes objects, and is skipped`);
    } else {
      found.forEach(({ item, line }) => origins.set(checked(item, `${name}:${line}`, warn), { file: path, line, ...revision && { revision } }));
    }
  }
  return { objects: [...origins.keys()], origins };
}

/** For kubectl, any object with `items` is a list. */
function isList(value: any): boolean {
  return isMap(value) && typeof value.kind === 'string' && 'items' in value
    && (value.kind.endsWith('List') || (Array.isArray(value.items) && value.items.length > 0 && value.items.every(resemblesObject)));
}

function unpack(value: any, line: number, itemLines?: number[]): { item: any; line: number }[] {
  if (isList(value)) {
    // the items of a typed list, such as a PodList, have no kind
    const type = value.kind === 'List' ? {} : { apiVersion: value.apiVersion, kind: value.kind.replace(/List$/, '') };
    return unpack(value.items ?? [], line, itemLines).map((found) => ({ ...found, item: { ...type, ...found.item } }));
  }
  return Array.isArray(value) ? value.flatMap((item, i) => unpack(item, itemLines?.[i] ?? line)) : [{ item: value, line }];
}

function changesResources(kustomization: any): boolean {
  return Object.keys(kustomization ?? {}).some((field) => !['apiVersion', 'kind', 'metadata', 'resources'].includes(field));
}

function resemblesObject(value: any): boolean {
  return ['apiVersion', 'kind', 'metadata', 'spec'].filter((field) => value?.[field]).length > 1 && !`${value.apiVersion}`.startsWith('kustomize.config.');
}

function checked(value: any, place: string, warn: (line: string) => void): KubeObject {
  const missing = ['apiVersion', 'kind'].find((field) => typeof value?.[field] !== 'string' || value[field] === '')
    ?? (value.metadata?.name || value.metadata?.generateName ? undefined : 'metadata.name');
  if (missing) {
    throw new InputError(`${place} is not a Kubernetes object, because it has no ${missing}: give rendered manifests`);
  }
  const { name, namespace, labels } = value.metadata;
  const actions = isStandard(value) && value.kind !== 'CustomResourceDefinition' ? helmActions(value) : [];
  if (JSON.stringify([name, namespace, labels]).includes('{{') || actions.includes('')) {
    throw notRendered(place);
  }
  if (actions.length > 0) {
    warn(`warning: ${place} has a Helm action in ${actions[0]}: if it is a template, give the output of 'helm template'`);
  }
  const misspelt = identityProblem(value);
  if (misspelt) {
    warn(`warning: the API server rejects ${place}, so the result may leave it out: ${misspelt.field} ${misspelt.rule}`);
  }
  const problem = shapeProblem(value);
  if (problem) {
    throw new InputError(`${place} is not a valid ${value.kind}: ${problem}`);
  }
  // templates often render these without entries, which YAML reads as null
  ['labels', 'annotations'].filter((key) => value.metadata[key] === null).forEach((key) => delete value.metadata[key]);
  return value;
}

/** Returns the field of `FREE_TEXT` around each Helm action, or `''` outside of these. Embedded files are ignored. */
function helmActions(value: any, field = ''): string[] {
  if (typeof value === 'string') {
    return value.includes('{{') && !value.includes('\n') && HELM_ACTION.test(value) ? [field] : [];
  }
  return Object.entries(value ?? {}).flatMap(([key, item]) => helmActions(item, field || (FREE_TEXT.includes(key) ? key : '')));
}
