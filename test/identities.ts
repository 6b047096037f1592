import { ApiObject } from 'cdk8s';
import type { IConstruct } from 'constructs';
import { isDeepStrictEqual } from 'util';
import { immutableFields } from '../lib/analysis/objects';

/** Kind, name and construct path of each object, without hashes. */
export function identities(construct: IConstruct): string[] {
  return construct.node.findAll().filter((node): node is ApiObject => ApiObject.isApiObject(node))
    .map(({ kind, name, node }) => `${kind} ${name.replace(/-[0-9a-f]{10}$/, '-<digest>')} ${node.path}`);
}

/** Kind and name of each object. */
export function names(objects: any[]): string[] {
  return objects.map(({ kind, metadata }) => `${kind} ${metadata.name.replace(/(-[0-9a-f]{10})+$/, '')}`);
}

/** The immutable fields of all objects. An object whose name ends with a digest is replaced by another one. */
export function immutable(objects: any[]): any {
  return Object.fromEntries(objects.filter(({ metadata }) => !/-[0-9a-f]{10}$/.test(metadata.name)).map((object) => [`${object.kind} ${object.metadata.name}`,
    Object.fromEntries(immutableFields(object).map((path) => [path, path.split('.').reduce((value, key) => value?.[key], object)]))]));
}

/** What an apply of later objects over earlier ones fails with, as `StatefulSet orders: spec.serviceName`. */
export function rejected(earlier: any[], later: any[]): string[] {
  const [before, after] = [immutable(earlier), immutable(later)];
  return Object.keys(after).filter((name) => name in before).flatMap((name) =>
    Object.keys(after[name]).filter((path) => !isDeepStrictEqual(after[name][path], before[name][path])).map((path) => `${name}: ${path}`));
}

/**
 * Fields that are missing, although the API server computes their defaults only once, or that are there, although another object sets them. An
 * apply that leaves such a field out keeps the value that an earlier version had.
 */
export function unsettled(objects: any[]): string[] {
  const scaled = objects.filter(({ kind }) => kind === 'HorizontalPodAutoscaler' || kind === 'ScaledObject').map(({ spec }) => spec.scaleTargetRef.name);
  const rules: [kind: string, field: string, isSettled: (object: any) => boolean][] = [
    ['NetworkPolicy', 'spec.policyTypes', ({ spec }) => spec.policyTypes?.length === 2],
    ['Deployment', 'spec.strategy', ({ spec: { strategy } }) => strategy?.type === 'Recreate' || Object.keys(strategy?.rollingUpdate ?? {}).length === 2],
    ['Deployment', 'spec.replicas', ({ metadata, spec }) => (spec.replicas === undefined) === scaled.includes(metadata.name)],
    // with the type alone, there is no default that another strategy would collide with
    ['StatefulSet', 'spec.updateStrategy.type', ({ spec }) => spec.updateStrategy?.type !== undefined],
    ['HorizontalPodAutoscaler', 'spec.metrics and minReplicas', ({ spec }) => spec.metrics?.length > 0 && spec.minReplicas !== undefined],
    ['Secret', 'data', ({ stringData }) => stringData === undefined],
  ];
  return objects.flatMap((object) => {
    const pod = object.spec?.jobTemplate?.spec.template.spec ?? object.spec?.template?.spec;
    const containers = [...pod?.initContainers ?? [], ...pod?.containers ?? []].filter(({ imagePullPolicy }) => imagePullPolicy === undefined);
    return [
      ...rules.filter(([kind, , isSettled]) => kind === object.kind && !isSettled(object)).map(([kind, field]) => `${kind} ${object.metadata.name}: ${field}`),
      ...containers.map(({ name }) => `${object.kind} ${object.metadata.name}: imagePullPolicy of ${name}`),
    ];
  });
}
