import { isUtf8 } from 'buffer';
import { creatorOf } from '../../releases/rules';
import { KubeObject, ObjectSet, displayName } from '../../../analysis/objects';
import { OTHER_PASSPHRASE, Status } from '../../progress/diagnosis';
import { listed } from '../../../analysis/updates';
import { Changes, valuesOf } from '../../cluster';
import { Harm, InputError } from '../../terminal';
import type { Readers } from './readers';

/** The labels and annotations of tools that overwrite what they have created. */
const MARKS = new Map([
  ['cert-manager.io/certificate-name', 'cert-manager'],
  ['reconcile.external-secrets.io/data-hash', 'the External Secrets Operator'],
  ['kustomize.toolkit.fluxcd.io/name', 'Flux'],
  ['argocd.argoproj.io/tracking-id', 'Argo CD'],
  ['meta.helm.sh/release-name', 'Helm'],
]);

const SECRET_BYTES = 2 ** 20;
/** Linux starts no process with a longer `KEY=value`. */
const VARIABLE_BYTES = 2 ** 17 - 1;
/** What SOPS, dotenvx and 1Password have in a file instead of a value. */
const PLACEHOLDER = /^(ENC\[\w+,data:|encrypted:[\w+/=]{64}|op:\/\/)/;

/** The values of `--allow`. */
export const SECRET_HARMS = ['emptied-value', 'placeholder'];

/** Returns the harms of values that their author has hardly meant. */
export function harmsOf(changes: Changes, secret: KubeObject): Harm[] {
  const present = valuesOf(secret);
  const keysWith = (test: (value: Buffer, key: string) => unknown): string =>
    listed([...changes].filter(([key, value]) => value !== undefined && test(value, key)).map(([key]) => key));
  const emptied = keysWith((value, key) => value.length === 0 && present.get(key)?.length);
  const unresolved = keysWith((value) => PLACEHOLDER.test(`${value}`));
  return [
    ...emptied ? [{ id: 'emptied-value', message: `${emptied} has a value, which an empty one would replace: `
      + 'correct the file, or remove the line' }] : [],
    ...unresolved ? [{ id: 'placeholder', message: `${unresolved} is still encrypted, or refers to a vault: `
      + 'pipe the file through its tool, such as sops decrypt or op inject' }] : [],
  ];
}

/** Throws if Kubernetes would reject the Secret, or start no container with it. */
export function checkValues(changes: Changes, secret: KubeObject, isVariable: (key: string) => boolean): void {
  if (secret.immutable && changes.size > 0) {
    throw new InputError(`the Secret ${secret.metadata.name} is immutable, and nothing was changed: `
      + 'set the values in another one with --secret, and let the program read that');
  }
  const size = [...new Map([...valuesOf(secret), ...changes]).values()]
    .reduce((sum, one) => sum + (one?.length ?? 0), 0);
  if (size > SECRET_BYTES) {
    throw new InputError(`a Secret holds at most 1 MiB, and ${secret.metadata.name} would have ${size} bytes: `
      + 'use several Secrets');
  }
  const [key] = [...changes].find(([name, value]) => value !== undefined
    && (!isUtf8(value) || value.includes(0) || `${name}=`.length + value.length > VARIABLE_BYTES)
    && isVariable(name)) ?? [];
  if (key !== undefined) {
    throw new InputError(`${key} becomes a variable, so it must be UTF-8 without a zero byte, and shorter than `
      + '128 KiB: encode it with base64, or mount it as a file from another Secret');
  }
}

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
