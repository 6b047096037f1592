import type { Check } from '../core';
import type { BackupFacts, RestoreFacts } from './backup-facts';
import { BackupStoreType } from './store-props';

interface Stores {
  readonly backup?: BackupFacts;
  readonly restoreFrom?: RestoreFacts;
}

/** Returns the part of a `BackupSpec` that all engines with the library's client (s3_client.py) share. */
export function clientSupport(): { storeTypes: BackupStoreType[]; cloudIdentity: boolean } {
  return { storeTypes: [BackupStoreType.S3, BackupStoreType.GCS], cloudIdentity: true };
}

/** Refuses the stores that this client can't use. Python's standard library can't sign with Google's RSA keys. */
export function checkClientStores(check: Check, product: string, { backup, restoreFrom }: Stores): void {
  check.each(Object.entries({ backup, restoreFrom }), ([prop, facts]) => {
    const { type, credentialsFolder } = facts?.location ?? {};
    check.that(type !== BackupStoreType.AZURE,
      `${prop}.store is BackupStore.azure(), which ${product} doesn't support: use BackupStore.s3() with credentials `
      + 'and the endpoint of any S3-compatible server, or for a ReplicatedDatabase BackupStore.snapshots()');
    check.that(type !== BackupStoreType.GCS || credentialsFolder === undefined,
      `${prop}.store is BackupStore.gcs() with credentials, and ${product} can't use a key.json: `
      + 'give account: Account.gcp() instead, for Workload Identity');
  });
}
