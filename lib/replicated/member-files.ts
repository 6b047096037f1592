import type { ApiObject } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { Files, emitFiles, emitVersionedFiles, referenceTo, splitPrograms } from '../pod/config';
import { Slot, ensureEntry, pickBy } from '../core';
import { EngineSpec, RESERVED_MODULES, programsOfAllMembers, resolveModuleConflicts } from '../engines';
import type { Cluster } from './cluster';

/** The folder of an engine as one volume: the library's programs and the files that members read at their start are immutable, the rest isn't. */
export class MemberFiles {
  public readonly volume: k8s.Volume;
  /** The files whose changes restart the members. */
  public readonly restartFor: Files;
  /** The ConfigMap whose content changes under the same name. */
  public readonly reloadable?: ApiObject;

  public constructor(scope: Construct, { name: cluster, labels, spec, programs: shared }: Cluster) {
    const { name, reloadable = [] } = spec.folder!;
    const files = resolveModuleConflicts(spec.folder!.files, programsOfAllMembers(), RESERVED_MODULES.member);
    const fixed = pickBy(files, (file) => !reloadable.includes(file));
    const { programs, others } = splitPrograms(fixed);
    // `ConfigMap` is the id that patches know: it holds the engine's first file, its main configuration
    const isMainReloadable = reloadable.includes(Object.keys(files).find((file) => !(file in programs))!);
    const configMaps: ApiObject[] = [];
    if (Object.keys(others).length > 0) {
      const metadata = { name: `${cluster}-${name}`, labels: labels.all };
      configMaps.push(emitVersionedFiles(scope, isMainReloadable ? 'StartupFiles' : 'ConfigMap', metadata, { data: others }));
    }
    if (reloadable.length > 0) {
      // not `<cluster>-<name>`: pods of earlier releases run their programs from that one, so an update must not change it
      const data = pickBy(files, (file) => reloadable.includes(file));
      this.reloadable = emitFiles(scope, isMainReloadable ? 'ConfigMap' : 'ReloadableFiles', `${cluster}-${name}-reloadable`, labels, data);
      configMaps.push(this.reloadable);
    }
    const sources = [...configMaps.map((configMap) => ({ configMap: referenceTo(configMap) })), ...shared.sourcesFor('member', programs)];
    this.volume = { name, projected: { sources } };
    this.restartFor = withoutHook(scope, fixed, programs, entryPoints(spec, files, programs));
  }
}

/** The names of the files that the preStop hook starts, and of those that a container, a probe or a file other than a program names. */
type EntryPoints = [ofHook: string[], ofOthers: string[]];

function entryPoints(spec: EngineSpec, files: Files, programs: Files): EntryPoints {
  const containers = [spec, ...spec.sidecars ?? [], ...spec.init ?? []];
  const commands = containers.flatMap(({ command = [], args = [], env = {}, startup, readiness, liveness }) => [
    ...command, ...args, ...Object.values(env),
    ...[startup, readiness, liveness].flatMap((probe) => probe?._strings() ?? []),
  ]);
  const others = Object.keys(files).filter((file) => files[file] !== programs[file]).map((file) => files[file]);
  return [(spec.preStop ?? []).flatMap(filesNamedIn), [commands.join('\n'), ...others].flatMap(filesNamedIn)];
}

/** Leaves out the programs that only the preStop hook uses. */
function withoutHook(scope: Construct, fixed: Files, programs: Files, [hook, others]: EntryPoints): Files {
  const ofHook = withImports(scope, hook, programs);
  const rest = Object.keys(programs).filter((file) => !ofHook.has(file));
  const ofOthers = withImports(scope, [...others, ...rest], programs);
  return pickBy(fixed, (file) => !ofHook.has(file) || ofOthers.has(file));
}

/** The files that a program names, by its source. All clusters of an engine in the app have the same programs. */
const NAMED_FILES = new Slot<Map<string, string[]>>('files-named-by-programs');

/** Returns these programs, and those that they name or import, directly or through other programs. */
function withImports(scope: Construct, names: string[], programs: Files): Set<string> {
  const known = NAMED_FILES.ensure(scope.node.root, () => new Map());
  const found = new Set<string>();
  const add = (file: string): void => {
    if (!found.has(file) && file in programs) {
      found.add(file);
      ensureEntry(known, programs[file], filesNamedIn).forEach(add);
    }
  };
  names.forEach(add);
  return found;
}

const IMPORT = /^ *(?:from|import) (\w+)/gm;
/** It begins with the extension, because a search for the name first is slow. */
const FILE_NAME = /\.(?:py|sh)\b(?<=(\w+\.\w\w))/g;

function filesNamedIn(text: string): string[] {
  const modules = [...text.matchAll(IMPORT)].map(([, module]) => `${module}.py`);
  return [...modules, ...[...text.matchAll(FILE_NAME)].map(([, file]) => file)];
}
