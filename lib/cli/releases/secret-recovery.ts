import { declaredSecrets } from './rules';
import { KubeObject, ObjectSet, idOf, namespaceOf } from '../../analysis/objects';
import { NEW_PATH, OTHER_PASSPHRASE, constructName } from '../progress/diagnosis';
import { commandFor, secretCalled, sessionIn } from '../cluster';
import { differenceIn, findLocation, readSecretBackup, secretBackupsIn, storeSecrets } from '../stores';
import { InputError, Invocation, stopAt } from '../terminal';
import type { ReleaseContext } from './context';

/**
 * Restores the declared Secrets of each namespace that has no workloads yet, as after a disaster, if their backup has
 * `autoRecover`. It only adds keys. Returns whether it has changed a Secret.
 */
export async function recoverSecrets(
  context: ReleaseContext, live: ObjectSet, invocation: Invocation, signal: AbortSignal,
): Promise<boolean> {
  const { manifests } = context;
  let hasChanged = false;
  for (const cronJob of secretBackupsIn(manifests).filter((one) => isNew(namespaceOf(one), manifests, live))) {
    const session = sessionIn(context.session, namespaceOf(cronJob));
    if (!await mayRecover(context, cronJob)) {
      continue;
    }
    if (context.options.dryRun) {
      invocation.warn(`a deploy restores missing Secrets from the backups of ${constructName(cronJob)}, `
        + 'if there are any');
      continue;
    }
    invocation.warn(`looking for backups of the Secrets of ${session.namespace}`);
    const secrets = await readSecretBackup(cronJob, manifests, session, signal, invocation).catch(offerNewPath);
    const difference = differenceIn(secrets);
    const restore = commandFor(session, 'secrets', 'restore', '--replace');
    stopAt(invocation, difference === undefined ? [] : [{
      id: 'other-secret-values', message: `${difference}, which the restored data may need: get them with ${restore}`,
    }]);
    for (const { store, at, missing } of secrets.filter((one) => one.missing.size > 0)) {
      await store.write(missing);
      invocation.print(`Restored ${[...missing.keys()].join(', ')} in the Secret ${store.name}, as of ${at}.`);
      hasChanged = true;
    }
  }
  return hasChanged;
}

/** A stage that was removed and created again has a new passphrase, and meets the backups of the old one. */
function offerNewPath(error: Error): never {
  throw OTHER_PASSPHRASE.test(error.message)
    ? new InputError(`${error.message}; ${NEW_PATH}: give only this stage a store with another prefix`) : error;
}

function isNew(namespace: string, manifests: KubeObject[], live: ObjectSet): boolean {
  return !manifests.some((object) => namespaceOf(object) === namespace
    && ['Deployment', 'StatefulSet', 'CronJob'].includes(object.kind) && live.get(idOf(object)) !== undefined);
}

/** The plan reports missing Secrets of the store. A user without access to Secrets restores none. */
async function mayRecover({ manifests, cluster }: ReleaseContext, cronJob: KubeObject): Promise<boolean> {
  const namespace = namespaceOf(cronJob);
  const location = findLocation(manifests, 'the manifests', `${namespace}/${constructName(cronJob)}`);
  if (!location.config.backup.autoRecover || declaredSecrets(manifests).length === 0) {
    return false;
  }
  const needed = storeSecrets(location).map((name) => secretCalled(name, namespace));
  return (await cluster.find(needed).catch(() => [])).length === needed.length;
}
