import type { Construct } from 'constructs';
import { keepWith } from '../../core/manifest';
import { ClaimRetention } from '../../workload';
import { regionSecretNames, storesOf } from './backups';
import type { Settings } from './settings';

/** The kinds that are a Secret, or result in one of the same name. */
const SECRET_SOURCES = ['Secret', 'ExternalSecret', 'SealedSecret', 'Certificate'];

/** Whether Argo CD, Flux and Helm keep the `Cluster`, which owns the volumes. */
export function isKept({ storage }: Settings): boolean {
  return storage.retention.whenDeleted !== ClaimRetention.DELETE;
}

/**
 * Keeps all that a kept `Cluster` needs: the operator doesn't fail over without an `ObjectStore`, WAL fills the volumes
 * without the keys of the store, and no volume is created or expanded without its class.
 * `parts`: the objects of its backups, and the scopes of its policies.
 */
export function keepDependencies(scope: Construct, settings: Settings, parts: (Construct | undefined)[]): void {
  if (!isKept(settings)) {
    return;
  }
  const ofStores = storesOf(settings).flatMap(({ sources }) => sources).map(({ secret }) => secret?.name);
  const secrets = [...ofStores, ...regionSecretNames(settings), settings.server.tls?.secret?.name];
  keepWith(scope, ({ kind, name }) => kind === 'StorageClass' && name === settings.storage.claim.storageClassName);
  keepWith(scope, ({ kind, name, node }) =>
    SECRET_SOURCES.includes(kind) ? secrets.includes(name) : node.scopes.some((one) => parts.includes(one)));
}
