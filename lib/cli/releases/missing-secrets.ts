import { declaredSecrets, missingKeys } from './rules';
import { ObjectSet, idOf } from '../../analysis/objects';
import { Finding, finding } from '../../analysis/updates';
import { commandFor, sessionIn } from '../cluster';
import { InputError } from '../terminal';
import type { ReleaseContext } from './context';

/** Returns an error for each declared Secret that lacks keys. A user without access to Secrets gets none. */
export async function missingSecrets({ manifests, cluster, session }: ReleaseContext): Promise<Finding[]> {
  const declared = declaredSecrets(manifests);
  const found = await cluster.find(declared.map(({ secret }) => secret))
    .catch((error) => error instanceof InputError ? undefined : Promise.reject(error));
  return found === undefined ? [] : declared.flatMap((one) => {
    const { secret, secret: { metadata: { name, namespace } } } = one;
    const live = new ObjectSet(found).get(idOf(secret));
    const keys = missingKeys(one, live);
    const place = sessionIn(session, namespace!);
    const problem = live ? 'it lacks the declared' : 'it doesn\'t exist, and needs the';
    const message = `${problem} ${keys.length > 1 ? 'keys' : 'key'} ${keys.join(', ')}`;
    return keys.length === 0 ? [] : finding('reference-broken', secret, message, {
      solution: 'set each value, with --generate for a random one',
      commands: [commandFor(place, 'secrets', 'set', ...keys, ...name === 'settings' ? [] : ['--secret', name])],
    });
  });
}
