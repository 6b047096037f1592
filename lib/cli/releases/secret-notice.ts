import { SecretUse, secretUses, stalePods } from './rules';
import { KubeObject, ObjectSet, commandLine, idOf, namespaceOf } from '../../analysis/objects';
import { listed } from '../../analysis/updates';
import { InputError, forTerminal } from '../terminal';
import type { ReleaseContext } from './context';

const nameOf = ({ metadata }: KubeObject): string => metadata.name;

/** Returns the lines that name the pods which are older than a Secret outside of the manifests, and their restart. */
export async function secretNotice(
  { manifests, cluster, kubectl }: ReleaseContext, live: ObjectSet,
): Promise<string[]> {
  const bySecret = [...Map.groupBy(secretUses(manifests, live), ({ secret }) => idOf(secret)).values()];
  const named = bySecret.map(([{ secret }]) => secret);
  const found = await cluster.findPermitted(named).then(({ objects }) => objects)
    .catch((error) => error instanceof InputError ? [] : Promise.reject(error));
  const secrets = new ObjectSet(found);
  const required = bySecret.filter((uses) => uses.some(({ isOptional }) => !isOptional)).map(([{ secret }]) => secret);
  const unread = listed(required.filter((secret) => !secrets.get(idOf(secret))).map(nameOf));
  return [
    ...bySecret.flatMap((uses) => linesOf(uses, secrets.get(idOf(uses[0].secret)), kubectl.flags)),
    ...unread ? [`not checked: whether pods are older than the Secret ${unread}, which can't be read`] : [],
  ].map(forTerminal);
}

function linesOf(uses: SecretUse[], secret: KubeObject | undefined, flags: string[]): string[] {
  const stale = uses.map((use) => ({ ...use, pods: secret ? stalePods(use, secret) : [] }))
    .filter(({ pods }) => pods.length > 0);
  if (stale.length === 0) {
    return [];
  }
  const pods = [...new Set(stale.flatMap((use) => use.pods).map(nameOf))];
  const workloads = new Set(stale.map(({ workload }) => `${workload.kind.toLowerCase()}/${nameOf(workload)}`));
  const restart = commandLine('kubectl', ...flags, '-n', namespaceOf(secret!), 'rollout', 'restart', ...workloads);
  return [
    `The Secret ${nameOf(secret!)} has changed, and these pods may have its old values: ${pods.join(', ')}`,
    `To restart them: ${restart}`,
  ];
}
