import { creatorOf } from '../../../analysis/deploy';
import { KubeObject, displayName } from '../../../analysis/objects';
import { OTHER_PASSPHRASE, Status } from '../../../analysis/status';
import { ObjectSet, listed } from '../../../analysis/updates';
import { InputError } from '../../terminal';
import type { Readers } from './readers';
import type { Changes } from './secret-store';

/** The labels and annotations of tools that overwrite what they have created. */
const MARKS = new Map([
  ['cert-manager.io/certificate-name', 'cert-manager'],
  ['reconcile.external-secrets.io/data-hash', 'the External Secrets Operator'],
  ['kustomize.toolkit.fluxcd.io/name', 'Flux'],
  ['argocd.argoproj.io/tracking-id', 'Argo CD'],
  ['meta.helm.sh/release-name', 'Helm'],
]);

/** Throws if a controller writes the Secret. It would overwrite the change, or its server would reject the value. */
export function checkOwner(secret: KubeObject, objects: ObjectSet): void {
  const { name, ownerReferences = [], labels, annotations } = secret.metadata;
  const creator = creatorOf(secret, objects);
  const owner = (creator && displayName(creator))
    ?? ownerReferences.map((one: any) => `the ${one.kind} ${one.name}`)[0]
    ?? [...MARKS].find(([mark]) => mark in { ...labels, ...annotations })?.[1];
  if (owner !== undefined) {
    const solution = ['StatefulSet', 'ConfigMap'].includes(creator?.kind ?? '')
      ? 'to change a generated password, see docs/how-to/passwords.md' : 'change its source instead';
    throw new InputError(`the Secret ${name} is written by ${owner}, and nothing was changed: ${solution}`);
  }
}

/** Throws if a change would stop a program, or make backups unreadable. */
export function checkChanges(
  changes: Changes, secret: KubeObject, readers: Readers, status: Status, isGenerated: boolean,
): void {
  for (const [key, value] of changes) {
    const encrypted = status.constructs.filter(({ name }) => readers.encryptingWith(key).includes(name));
    const names = listed(encrypted.map(({ name }) => name));
    // after a disaster, the first attempt may have had a typo
    const isWrong = encrypted.every(({ lastBackup }) => lastBackup === undefined)
      && encrypted.some(({ diagnoses }) => OTHER_PASSPHRASE.test(JSON.stringify(diagnoses)));
    if (encrypted.length > 0 && secret.data?.[key] !== undefined && !isWrong) {
      throw new InputError(`${key} encrypts the backups of ${names}, which no other value opens, and nothing was `
        + 'changed: for a new passphrase, declare another Secret together with a new backup.path');
    }
    if (isGenerated && encrypted.some(({ lastBackup }) => lastBackup !== undefined)) {
      throw new InputError(`${names} has backups that only the lost ${key} opens: set that from your copy`);
    }
    const needing = value === undefined ? readers.needing(key) : [];
    if (needing.length > 0) {
      throw new InputError(`${key} is declared for ${listed(needing)}, and nothing was changed: `
        + 'remove it from the program, deploy, and then unset it');
    }
  }
}
