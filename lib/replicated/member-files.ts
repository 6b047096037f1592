import { posix } from 'path';
import type { ApiObject } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { Files, emitFiles, emitVersionedFiles, programSources, referenceTo, splitPrograms, targetOf, withImports } from '../pod/config';
import { pickBy } from '../core';
import { EnginePrograms, EngineSpec } from '../engines';
import type { Cluster } from './cluster';

/** In releases, a custom engine's files with these names replaced the library's modules, also for the library's programs. */
const REPLACEABLE = ['kube_api', 'objects', 'peers', 'renewal', 'role_label', 'supervise', 'volume_lock'];

/** The folder of an engine as one volume: the library's programs and the files that members read at their start are immutable, the rest isn't. */
export class MemberFiles {
  public readonly volume: k8s.Volume;
  /** The files whose changes restart the members. */
  public readonly restartFor: Files;
  /** The ConfigMap whose content changes under the same name. */
  public readonly reloadable?: ApiObject;

  public constructor(scope: Construct, { name: cluster, labels, spec, engine }: Cluster) {
    const { name, reloadable = [] } = spec.folder!;
    const declared = withAliases(spec.folder!.files);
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
      // not `<cluster>-<name>`: pods of earlier releases run their programs from that one, so an update must not change it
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
function withAliases(files: Files): Files {
  const own = Object.keys(splitPrograms(files).others).filter((file) => file.endsWith('.py'));
  if (own.length === 0 || !Object.values(files).some(targetOf)) {
    return files;
  }
  const library = EnginePrograms.ofMembers();
  const replaced = REPLACEABLE.filter((name) => own.includes(`${name}.py`) && !files[`${name}.py`].includes(library[`${name}.py`]))
    .map((name) => [targetOf(library[`${name}.py`]), `import sys, ${name}\nsys.modules[__name__] = ${name}\n`]);
  return { ...library, ...files, ...Object.fromEntries(replaced) };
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
