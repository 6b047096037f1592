import { basename } from 'path';
import { KubeObject, displayName } from '../../analysis/objects';
import { componentOf, hookOf, inNamespace } from '../../analysis/updates';
import { InputError, Invocation } from '../command';
import { ClusterReader, resourceOf } from '../input/cluster';
import { readManifests } from '../input/read';

/** The name of a file that cdk8s writes for one object. */
const OBJECT_FILE = /^[A-Z]\w*\..+\.k8s\.yaml$/;

/** Reads the objects, each with the name of its file, and rejects those that only another tool can deploy. */
export function readSource({ args, warn }: Invocation): Map<KubeObject, string> {
  const part = args.find((source) => OBJECT_FILE.test(basename(source)));
  if (part !== undefined) {
    throw new InputError(`${part} is only a part of a chart, whose other objects would be pruned: give its folder`);
  }
  const origins = (args.length > 0 ? args : ['dist']).flatMap((source) => [...readManifests(source, warn).origins]);
  for (const [object, { file, line }] of origins) {
    const what = `${file}:${line}: ${displayName(object)}`;
    if (!object.metadata.name) {
      throw new InputError(`${what} has no name, which an apply needs: replace generateName`);
    }
    if (hookOf(object) || (object.kind === 'Job' && componentOf(object) === 'job' && object.metadata.annotations?.['argocd.argoproj.io/sync-wave'])) {
      throw new InputError(`${what} is ordered by Helm or Argo CD, and deploy would run it at once: use that tool, or Ordering.gate()`);
    }
  }
  return new Map(origins.map(([object, { file }]) => [object, basename(file)]));
}

/** Gives each object its namespace, and rejects kinds that the cluster won't have. */
export function placedIn(cluster: ClusterReader, files: Map<KubeObject, string>, namespace: string): Map<KubeObject, string> {
  const scopes = new Map([...files.keys()].filter(({ kind }) => kind === 'CustomResourceDefinition')
    .map(({ spec }) => [`${spec?.names?.kind}.${spec?.group}`, spec?.scope]));
  return new Map([...files].map(([object, file]) => {
    const resource = resourceOf(object);
    if (!cluster.serves(resource) && !scopes.has(resource)) {
      throw new InputError(`the cluster has no kind ${resource}, for ${displayName(object)}: install its operator or its definition first`);
    }
    const isClusterWide = cluster.isClusterWide(resource) || scopes.get(resource) === 'Cluster';
    return [isClusterWide ? { ...object, metadata: { ...object.metadata, namespace: undefined } } : inNamespace(object, namespace), file];
  }));
}
