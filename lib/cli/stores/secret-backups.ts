// The backups of the declared Secrets (secret_job.py), which only a pod can read.
import { creatorOf } from '../releases/rules';
import { KubeObject, ObjectSet, backedUpSecrets } from '../../analysis/objects';
import { constructName } from '../progress/diagnosis';
import { listed } from '../../analysis/updates';
import { Changes, SecretStore, Session, secretCalled, valuesOf } from '../cluster';
import { InputError, Invocation } from '../terminal';
import { resticReader } from './job-program';
import { CONTAINER } from './listing-pod';
import { findLocation, storeSecrets } from './location';
import { TemporaryPod } from './temporary-pod';

/** For the starts of restic, each of which may wait for the store. */
const READ_SECONDS = 180;
/** What surrounds the message of the program. */
const OF_KUBECTL = /^kubectl exec failed: | command terminated with exit code \d+$/g;

/** A Secret of a backup, compared with that of the cluster. */
export interface BackedUpSecret {
  readonly store: SecretStore;
  /** The time of the backup. */
  readonly at: string;
  readonly keys: string[];
  /** The keys that the cluster lacks. */
  readonly missing: Changes;
  /** The keys that have other values in the cluster. */
  readonly different: Changes;
}

/** Returns the CronJobs among the objects that back up Secrets. */
export function secretBackupsIn(objects: KubeObject[]): KubeObject[] {
  return objects.filter((object) => object.kind === 'CronJob' && backedUpSecrets(object).length > 0);
}

/** Returns the Secrets in the last backup of a CronJob up to a time, except for those that other objects create. */
export async function readSecretBackup(
  cronJob: KubeObject, objects: KubeObject[], session: Session, signal: AbortSignal,
  { warn, at = '' }: Pick<Invocation, 'warn'> & { at?: string },
): Promise<BackedUpSecret[]> {
  const { namespace } = session;
  const own = objects.filter(({ metadata }) => (metadata.namespace ?? namespace) === namespace);
  const location = findLocation(own, `the namespace ${namespace}`, constructName(cronJob));
  const reader = resticReader(location);
  const pod = new TemporaryPod(session, reader.objects);
  await pod.checkSecrets(storeSecrets(location));
  const output = await pod.whileRunning(signal, warn, (name) =>
    session.kubectl.run(['exec', name, `--namespace=${namespace}`, `--container=${CONTAINER}`, '--',
      ...reader.command, at],
    { seconds: READ_SECONDS }).catch(({ message }) => {
      throw new InputError(`the backups of the Secrets can't be read: ${message.replace(OF_KUBECTL, '')}`);
    }));
  const backup: { at: string; secrets?: Record<string, Record<string, string>> } = JSON.parse(output);
  const isOfUser = (name: string): boolean => !creatorOf(secretCalled(name, namespace), new ObjectSet(objects));
  const secrets = Object.entries(backup.secrets ?? {}).filter(([name]) => isOfUser(name));
  return Promise.all(secrets.map(async ([name, data]) => {
    const store = await SecretStore.open(session, name);
    const changes = [...store.effective(valuesOf({ ...secretCalled(name, namespace), data }))];
    const thatAre = (present: boolean): Changes =>
      new Map(changes.filter(([key]) => valuesOf(store.secret).has(key) === present));
    return { store, at: backup.at, keys: Object.keys(data), missing: thatAre(false), different: thatAre(true) };
  }));
}

/** Returns the sentence about the keys whose values differ from those of the backups, if there are any. */
export function differenceIn(secrets: BackedUpSecret[]): string | undefined {
  const keys = secrets.flatMap(({ store, different }) => [...different.keys()].map((key) => `${key} of ${store.name}`));
  return keys.length === 0 ? undefined : `the backup of ${secrets[0].at} has another value for ${listed(keys)}`;
}
