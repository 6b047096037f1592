import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { OUTSIDE, get, kubectl } from '../helpers/cluster';
import type { Repository } from './repository';
import { create } from './tool';

/** Returns the path of a kubeconfig, with which a controller on this machine has its usual ServiceAccount. */
export async function kubeconfigOf(name: string, { folder }: Repository): Promise<string> {
  const { uid } = (await get(`namespace/${OUTSIDE}`)).metadata;
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Namespace', name: OUTSIDE, uid }];
  await create([{ apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name, namespace: OUTSIDE } }, {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRoleBinding',
    metadata: { name: `${name}-${uid}`, ownerReferences },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ kind: 'ServiceAccount', name, namespace: OUTSIDE }],
  }]);
  const config = JSON.parse(await kubectl(['config', 'view', '--minify', '--flatten', '-o', 'json']));
  config.users[0].user = { token: (await kubectl(['-n', OUTSIDE, 'create', 'token', name, '--duration=4h'])).trim() };
  const path = join(folder, '.git', `${name}.json`);
  writeFileSync(path, JSON.stringify(config), { mode: 0o600 });
  return path;
}
