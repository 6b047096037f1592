import { existsSync } from 'fs';
import { basename, dirname, join, resolve } from 'path';
import { OBJECT_FILE, Source, repositoryOf } from './rules';
import { KubeObject, componentOf, differences, displayName, hookOf, idOf, inNamespace } from '../../analysis/objects';
import { Finding, finding, listed } from '../../analysis/updates';
import { ClusterReader, resourceOf } from '../cluster';
import { Manifests, readManifests } from '../manifests';
import { InputError, Invocation } from '../terminal';
import { locationOf, within } from './locations';

/** The sources that can be read only once. */
export const PIPE = /^-$|^\/(dev|proc\/self)\/(fd\/|stdin$)/;

/** An object as a file has it. */
export interface Definition {
  readonly object: KubeObject;
  /** The file and the line, for messages. */
  readonly place: string;
  /** The locations of its file, and of the argument that named it. */
  readonly file: string;
  readonly root: string;
  readonly account?: string;
}

/** A source with the last definition of each object, and the errors for those that differ from it. */
export interface PlacedSource extends Source {
  readonly duplicates: Finding[];
}

/** Reads the sources of the arguments. */
export function readSource({ args, warn }: Invocation): { manifests: Manifests[]; definitions: Definition[] } {
  const part = args.find((source) => OBJECT_FILE.test(basename(source)));
  if (part !== undefined) {
    throw new InputError(`${part} is only a part of a chart, whose other objects would be pruned: give its folder`);
  }
  const sources = args.length > 0 ? withPrograms(args) : ['dist'];
  const manifests = sources.map((source) => readManifests(source, warn));
  return { manifests, definitions: sources.flatMap((source, i) => definitionsOf(manifests[i], pathOf(source))) };
}

/** Rejects the objects that only another tool can deploy. */
function checked(definitions: Definition[]): Definition[] {
  for (const { object, place } of definitions) {
    const what = `${place}: ${displayName(object)}`;
    if (!object.metadata.name) {
      throw new InputError(`${what} has no name, which an apply needs: replace generateName`);
    }
    if (hookOf(object) || (object.kind === 'Job' && componentOf(object) === 'job' && object.metadata.annotations?.['argocd.argoproj.io/sync-wave'])) {
      throw new InputError(`${what} is ordered by Helm or Argo CD, and deploy would run it at once: use that tool, or Ordering.gate()`);
    }
  }
  return definitions;
}

/** Adds the file with the programs of a chart, without which its pods can't start. */
function withPrograms(sources: string[]): string[] {
  const programs = sources.filter((source) => source.endsWith('.k8s.yaml'))
    .map((source) => join(dirname(source), `zz-${basename(source, '.k8s.yaml')}-programs.k8s.yaml`));
  const isGiven = (file: string): boolean => sources.some((source) => [file, dirname(file)].includes(resolve(source)));
  return [...sources, ...programs.filter((file) => existsSync(file) && !isGiven(resolve(file)))];
}

function pathOf(source: string): string {
  return PIPE.test(source) || existsSync(source) ? source : /:(.*)/s.exec(source)?.[1] ?? 'dist';
}

/** Returns the objects of the manifests at a path, which needn't exist. */
export function definitionsOf({ origins }: Manifests, path: string): Definition[] {
  const isPipe = PIPE.test(path);
  const { location, account } = locationOf(isPipe ? '.' : path);
  // no folder includes a pipe
  const root = isPipe ? `pipe:${location}/standard input` : location;
  return checked([...origins].map(([object, { file, line }]) =>
    ({ object, place: `${file}:${line}`, root, account, file: isPipe ? root : within(root, path, file) })));
}

/** Gives each object its namespace, and rejects kinds that the cluster won't have. */
export function placedIn(cluster: ClusterReader, definitions: Definition[], namespace: string): PlacedSource {
  const scopes = new Map(definitions.map(({ object }) => object).filter(({ kind }) => kind === 'CustomResourceDefinition')
    .map(({ spec }) => [`${spec?.names?.kind}.${spec?.group}`, spec?.scope]));
  const placed = definitions.map(({ object, ...origin }) => {
    const resource = resourceOf(object);
    if (!cluster.serves(resource) && !scopes.has(resource)) {
      throw new InputError(`the cluster has no kind ${resource}, for ${displayName(object)}: install its operator or its definition first`);
    }
    const isClusterWide = cluster.isClusterWide(resource) || scopes.get(resource) === 'Cluster';
    const metadata = { ...object.metadata, namespace: undefined };
    return { ...origin, object: isClusterWide ? { ...object, metadata } : inNamespace(object, namespace) };
  });
  const byObject = [...Map.groupBy(placed, ({ object }) => idOf(object)).values()];
  return {
    namespace,
    repository: repositoryOf(definitions[0].root, definitions[0].account),
    roots: [...new Set(definitions.map(({ root }) => root))],
    files: new Map(byObject.map((all) => [all[all.length - 1].object, [...new Set(all.map(({ file }) => file))]])),
    duplicates: byObject.filter((all) => all.some(({ object }) => differences(object, all[0].object).length > 0)).map(duplicate),
  };
}

function duplicate(all: Definition[]): Finding {
  return finding('duplicate-object', all[0].object, `it differs between ${listed(all.map(({ place }) => place))}, and only the last is applied`,
    { severity: 'error', solution: 'remove a definition; if a file is left from an earlier synthesis, empty the folder, and synthesise again' });
}
