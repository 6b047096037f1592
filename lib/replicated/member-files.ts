import { posix } from 'path';
import type { ApiObject } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { Files, emitFiles, emitVersionedFiles, programSources, referenceTo, splitPrograms, targetOf, withImports } from '../pod/config';
import { Check, pickBy } from '../core';
import { EnginePrograms, EngineSpec, checkRemovedNames } from '../engines';
import type { Cluster } from './cluster';

/** The library's programs use their own modules of these names, so an engine's file can't replace one. */
const RESERVED_FILES = [
  'kube_api.py', 'objects.py', 'peers.py', 'renewal.py', 'role_label.py', 'supervise.py', 'volume_lock.py',
];

/** The folder of an engine as one volume: the library's programs and the files that members read at their start are immutable, the rest isn't. */
export class MemberFiles {
  public readonly volume: k8s.Volume;
  /** The files whose changes restart the members. */
  public readonly restartFor: Files;
  /** The ConfigMap whose content changes under the same name. */
  public readonly reloadable?: ApiObject;

  public constructor(scope: Construct, check: Check, { name: cluster, labels, spec, engine }: Cluster) {
    const { name, reloadable = [] } = spec.folder!;
    checkRemovedNames(check, 'engine.folder.files', spec.folder!.files, spec.preStop);
    const declared = withAliases(check, spec.folder!.files);
    const files = withImports(declared);
    const isFixed = (file: string): boolean => !reloadable.includes(file);
    const { programs, others } = splitPrograms(pickBy(files, isFixed));
    // `ConfigMap` is the id that patches know: it holds the engine's first file, its main configuration
    const isMainReloadable = reloadable.includes(Object.keys(spec.folder!.files).find((file) => !(file in programs))!);
    const configMaps: ApiObject[] = [];
    if (Object.keys(others).length > 0) {
      const metadata = { name: `${cluster}-${name}`, labels: labels.all };
      configMaps.push(emitVersionedFiles(scope, isMainReloadable ? 'StartupFiles' : 'ConfigMap', metadata, { data: others }));
    }
    if (reloadable.length > 0) {
      const data = pickBy(files, (file) => reloadable.includes(file));
      this.reloadable = emitFiles(scope, isMainReloadable ? 'ConfigMap' : 'ReloadableFiles', `${cluster}-${name}-reloadable`, labels, data);
      configMaps.push(this.reloadable);
    }
    const own = configMaps.map((configMap) => ({ configMap: referenceTo(configMap) }));
    this.volume = { name, projected: { sources: [...own, ...programSources(scope, engine.product, 'member', programs)] } };
    this.restartFor = pickBy(withImports(withoutHook(spec, declared)), isFixed);
  }
}

/** An engine's own modules import those of the library by their plain names. */
function withAliases(check: Check, files: Files): Files {
  const own = Object.keys(splitPrograms(files).others).filter((file) => file.endsWith('.py'));
  if (own.length === 0 || !Object.values(files).some(targetOf)) {
    return files;
  }
  const taken = own.find((file) => RESERVED_FILES.includes(file));
  check.that(taken === undefined,
    `engine.folder.files has ${taken}, which can't replace the library's module: give it another name`);
  return { ...EnginePrograms.ofMembers(), ...files };
}

/** Leaves out the library's programs that only the preStop hook names. */
function withoutHook(spec: EngineSpec, files: Files): Files {
  const { programs } = splitPrograms(files);
  const named = (spec.preStop ?? []).map((word) => posix.basename(word));
  const ofHook = named.includes('switchover.py') ? [...named, 'member.py'] : named;
  const containers = [spec, ...spec.sidecars ?? [], ...spec.init ?? []];
  const commands = containers.flatMap(({ command = [], args = [], env = {}, startup, readiness, liveness }) => [
    ...command, ...args, ...Object.values(env),
    ...[startup, readiness, liveness].flatMap((probe) => probe?._strings() ?? []),
  ]);
  const texts = [...commands, ...Object.values(files)];
  return pickBy(files, (file) => !(file in programs && ofHook.includes(file)) || texts.some((text) => text.includes(file)));
}
