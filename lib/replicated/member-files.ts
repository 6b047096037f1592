import type { ApiObject } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { Files, emitFiles, emitVersionedFiles, pickFiles, referenceTo, splitPrograms } from '../config';
import { flatMap, memoize } from '../core';
import { EngineSpec, RESERVED_MODULES, programsOfAllMembers, resolveModuleConflicts } from '../engines';
import type { Cluster } from './cluster';

/** The folder of an engine as one volume: the library's programs and the files that members read at their start are immutable, the rest isn't. */
export class MemberFiles {
  public readonly volume: k8s.Volume;
  /** The files whose changes restart the members. */
  public readonly restartFor: Files;

  public constructor(scope: Construct, { name: cluster, labels, spec, programs: shared }: Cluster) {
    const { name, reloadable = [] } = spec.folder!;
    const files = resolveModuleConflicts(spec.folder!.files, programsOfAllMembers(), RESERVED_MODULES.member);
    const fixed = pickFiles(files, (file) => !reloadable.includes(file));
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
      const data = pickFiles(files, (file) => reloadable.includes(file));
      configMaps.push(emitFiles(scope, isMainReloadable ? 'ConfigMap' : 'ReloadableFiles', `${cluster}-${name}-reloadable`, labels, data));
    }
    const sources = [...configMaps.map((configMap) => ({ configMap: referenceTo(configMap) })), ...shared.sourcesFor('member', programs)];
    this.volume = { name, projected: { sources } };
    const ofHook = onlyForPreStop(spec, files, programs);
    this.restartFor = pickFiles(fixed, (file) => !ofHook.includes(file));
  }
}

/** Returns the programs that the preStop hook uses, and no container, probe or other file. */
function onlyForPreStop(spec: EngineSpec, files: Files, programs: Files): string[] {
  const ofHook = usedBy(spec.preStop ?? [], programs);
  const containers = [spec, ...spec.sidecars ?? [], ...spec.init ?? []];
  const commands = flatMap(containers, ({ command = [], args = [], env = {}, startup, readiness, liveness }) =>
    [...command, ...args, ...Object.values(env), ...flatMap([startup, readiness, liveness], (probe) => probe?._strings())]);
  const ofOthers = usedBy([commands.join('\n'), ...Object.keys(files).filter((file) => !ofHook.has(file)).map((file) => files[file])], programs);
  return [...ofHook].filter((file) => !ofOthers.has(file));
}

/** Returns the programs that commands or files name or import, directly or through other programs. */
function usedBy(texts: string[], programs: Files, found = new Set<string>()): Set<string> {
  for (const text of texts) {
    for (const file of filesNamedIn(text)) {
      if (!found.has(file) && file in programs) {
        usedBy([programs[file]], programs, found.add(file));
      }
    }
  }
  return found;
}

const filesNamedIn = memoize((text): string[] =>
  [...text.matchAll(/^ *(?:from|import) (\w+)|\b(\w+\.(?:py|sh))\b/gm)].map(([, module, named]) => named ?? `${module}.py`));
