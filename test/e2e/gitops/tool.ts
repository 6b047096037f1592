import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { blocksOf } from '../../markdown';
import { NAMESPACE, kubectl, waitFor } from '../helpers/cluster';
import type { Repository } from './repository';

/** Argo CD or Flux. */
export interface Tool {
  readonly name: string;
  /** The resource of its Applications or Kustomizations, and their namespace. */
  readonly resource: string;
  readonly namespace: string;
  readonly fieldManager: string;
  /** The longest time until it sees a commit without a webhook, by default or with the manual's settings. */
  readonly pollSeconds: number;
  /** The heading of the manual's objects. */
  readonly heading: string;
  start(repository: Repository): Promise<void>;
  /** Announces the newest commit, as a webhook does. */
  notify(repository: Repository): Promise<void>;
  isHealthy(status: any, revision: string): boolean;
  /** The time of its last comparison of the cluster with the repository. */
  comparedAt(status: any): string;
}

/** Returns the YAML below a heading of a tool's page, with the names of this run. */
export function documented({ name, namespace }: Tool, heading: string, url = ''): any[] {
  const text = blocksOf(`docs/how-to/${name}.md`, heading, 'yaml').join('\n---\n')
    .replace(/(name|namespace): shop(-production)?/g, `$1: ${NAMESPACE}`)
    .replace(/namespace: (argocd|flux-system)/g, `namespace: ${namespace}`)
    .replace('https://git.example.com/deployments.git', url);
  return parseAllDocuments(text).map((document) => document.toJS());
}

export async function create(items: object[]): Promise<void> {
  for (const item of items as any[]) {
    const namespace = item.metadata.namespace ?? NAMESPACE;
    const options = ['--server-side', '--field-manager=gitops-test', '-n', namespace];
    await kubectl(['apply', ...options, '-f', '-'], { input: JSON.stringify(item) });
  }
}

/** Installs the definitions in a folder of .ci/go-program. */
export async function installDefinitions(folder: string): Promise<void> {
  const files = ['-f', join(folder, 'definitions')];
  await kubectl(['apply', '--server-side', ...files]);
  // kubectl fails for a definition that has no conditions yet
  await waitFor('the definitions', 60, () => kubectl(['wait', '--for=condition=established', ...files]));
}
