import { randomBytes } from 'crypto';
import { KubeObject, displayName, podTemplateOf } from '../../../analysis/objects';
import { Instance, referencesOf, wantOf } from '../../databases';
import { InputError } from '../../terminal';
import { issuedSecrets } from './certificate';
import { moved } from './isolated-copy';

/** Returns the Secrets and ConfigMaps that the copy needs besides its own: those of `--with`, and random passwords instead of existing Secrets. */
export function suppliedObjects(instance: Instance, given: KubeObject[], namespace: string): KubeObject[] {
  const other = given.find(({ kind }) => kind !== 'Secret' && kind !== 'ConfigMap');
  if (other !== undefined) {
    throw new InputError(`--with takes only Secrets and ConfigMaps, got ${displayName(other)}: remove it from the file`);
  }
  const known = new Set([
    'ConfigMap kube-root-ca.crt',
    ...[...instance.objects, ...given].map(({ kind, metadata }) => `${kind} ${metadata.name}`),
    ...issuedSecrets(instance.objects).map((name) => `Secret ${name}`),
  ]);
  const random = [...randomCredentials(instance)].filter(([name]) => !known.has(`Secret ${name}`));
  random.forEach(([name]) => known.add(`Secret ${name}`));
  const missing = instance.objects.flatMap((object) => referencesOf(podTemplateOf(object)?.spec ?? {}))
    .filter(({ optional }) => !optional).map(({ type, name }) => `${type} ${name}`).filter((name) => !known.has(name));
  if (missing.length > 0) {
    throw new InputError(`${instance.name} needs ${[...new Set(missing)].join(' and ')}, and nothing is read from other namespaces: give a version for the test with --with FILE`);
  }
  return [...given, ...random.map(([name, stringData]) => ({ apiVersion: 'v1', kind: 'Secret', metadata: { name }, stringData }))]
    .map((object) => moved(object, namespace));
}

function randomCredentials(instance: Instance): Map<string, object> {
  const { system, databases } = wantOf(instance);
  const password = () => randomBytes(16).toString('hex');
  const secrets = new Map<string, object>([[system.secretName, Object.fromEntries(system.keys.map((key: string) => [key, password()]))]]);
  for (const { secretName, owner, name } of databases.flatMap((database: any) => [database, ...database.users ?? []])) {
    secrets.set(secretName, { ...secrets.get(secretName), username: owner ?? name, password: password() });
  }
  return secrets;
}
