import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { NAMESPACE, OUTSIDE, kubectl } from '../helpers/cluster';
import { kubeconfigOf } from './account';
import { startProgram } from './processes';
import type { Repository } from './repository';
import { Tool, create, installDefinitions } from './tool';

/** The folder of `.ci/provide flux`. Without it, the cluster has Flux. */
const FOLDER = process.env.E2E_FLUX;
const namespace = FOLDER ? OUTSIDE : 'flux-system';
const group = 'source.toolkit.fluxcd.io';
const SOURCES = { GitRepository: 'gitrepositories', OCIRepository: 'ocirepositories', Bucket: 'buckets' };

/** The kustomize-controller watches all kinds of sources, and reads only their status. */
function minimalDefinition([kind, plural]: string[]): object {
  const schema = { openAPIV3Schema: { 'type': 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const versions = [{ name: 'v1', served: true, storage: true, schema }];
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}` },
    spec: { group, scope: 'Namespaced', names: { kind, plural }, versions },
  };
}

/** What the source-controller would report. */
function artifactOf(repository: Repository): object {
  const { url, revision } = repository;
  const digest = `sha256:${createHash('sha256').update(repository.archive(revision)).digest('hex')}`;
  return { url: `${url}/${revision}.tar.gz`, revision: `main@sha1:${revision}`, digest };
}

export const flux: Tool = {
  name: 'flux',
  resource: 'kustomizations.kustomize.toolkit.fluxcd.io',
  namespace,
  fieldManager: 'kustomize-controller',
  pollSeconds: 60,
  heading: 'The Kustomization',
  async start(repository) {
    if (!FOLDER) return;
    await create(Object.entries(SOURCES).map(minimalDefinition));
    await installDefinitions(FOLDER);
    const args = ['--metrics-addr=0', '--health-addr=0', '--watch-all-namespaces=false'];
    const env = { RUNTIME_NAMESPACE: namespace, KUBECONFIG: await kubeconfigOf('kustomize-controller', repository) };
    startProgram('flux', [join(FOLDER, 'kustomize-controller'), ...args], env);
  },
  async notify(repository) {
    const patch = FOLDER
      ? { status: { artifact: artifactOf(repository) } }
      : { metadata: { annotations: { 'reconcile.fluxcd.io/requestedAt': repository.revision } } };
    await kubectl(['-n', namespace, 'patch', 'gitrepository', NAMESPACE, '--type=merge', '-p', JSON.stringify(patch)]);
  },
  isHealthy: ({ lastAppliedRevision = '', conditions = [] }, revision) => lastAppliedRevision.endsWith(revision)
    && conditions.some(({ type, status }: any) => type === 'Ready' && status === 'True'),
  comparedAt: (status) => status.history[0].lastReconciled,
};
