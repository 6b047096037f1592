import { KubeObject, inNamespace } from '../../../analysis/objects';
import { Session, openSession } from '../../cluster';
import { parseTime } from '../../databases';
import { BackedUpSecret, STORE_RESOURCES, differenceIn, readSecretBackup, secretBackupsIn } from '../../stores';
import { untilInterrupted } from '../../system';
import { ExitCode, InputError, Invocation } from '../../terminal';
import { SecretChange } from './change';

/** `secrets restore`: adds the keys of a backup. With `--replace`, it also sets those that have other values. */
export async function restore(keys: string[], invocation: Invocation): Promise<ExitCode> {
  const { options, print, warn } = invocation;
  const at = options.at === undefined ? undefined : parseTime(options.at, Date.now());
  const session = await openSession(invocation, { writes: true, synthesizes: true });
  const objects = await objectsWithBackups(session);
  const all = await untilInterrupted(invocation, async ({ signal }) => (await Promise.all(secretBackupsIn(objects)
    .map((cronJob) => readSecretBackup(cronJob, objects, session, signal, { warn, at })))).flat());
  const secrets = chosen(all, options.secret, keys);
  const difference = options.replace ? undefined : differenceIn(secrets);
  if (difference !== undefined) {
    throw new InputError(`${difference}, so nothing was changed: to overwrite the present values, add --replace`);
  }
  print(`The backup is of ${secrets[0].at}.`);
  for (const { store, missing, different } of secrets) {
    const code = await new SecretChange(session, invocation, store).run(new Map([...missing, ...different]), [], true);
    if (code !== ExitCode.OK) {
      return code;
    }
  }
  return ExitCode.OK;
}

/** After a disaster, only the project knows the store. */
async function objectsWithBackups({ cluster, namespace, stage }: Session): Promise<KubeObject[]> {
  const live = await cluster.list(STORE_RESOURCES, namespace);
  const objects = secretBackupsIn(live).length > 0 || !stage?.isNamed ? live
    : (await stage.synthesize()).manifests.objects.map((object) => inNamespace(object, namespace))
        .filter(({ metadata }) => metadata.namespace === namespace);
  if (secretBackupsIn(objects).length === 0) {
    throw new InputError(`the namespace ${namespace} has no backup of Secrets, which needs a backup with a passphrase `
      + 'in PatternDefaults: deploy the manifests that have one, or name their stage');
  }
  return objects;
}

/** Two charts can back up the same Secret. */
function chosen(all: BackedUpSecret[], name: string | undefined, keys: string[]): BackedUpSecret[] {
  const newest = new Map([...all].sort((a, b) => a.at.localeCompare(b.at)).map((one) => [one.store.name, one]));
  const found = [...newest.values()].filter(({ store }) => (name ?? store.name) === store.name);
  if (found.length === 0) {
    throw new InputError(all.length === 0 ? 'the path of the Secrets has no backup: check the store and the namespace'
      : `--secret must be in the backup, got '${name}': use one of ${[...newest.keys()].join(', ')}`);
  }
  const unknown = keys.filter((key) => !found.some((one) => one.keys.includes(key)));
  if (unknown.length > 0) {
    throw new InputError(`the backup of ${found[0].at} has no key ${unknown.join(', ')}: `
      + 'choose another time with --at');
  }
  const named = <T>(changes: Map<string, T>): Map<string, T> =>
    new Map([...changes].filter(([key]) => keys.length === 0 || keys.includes(key)));
  return found.map((one) => ({ ...one, missing: named(one.missing), different: named(one.different) }));
}
