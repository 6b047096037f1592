// Kubernetes records only when a field manager has last written to an object. So `secrets` adds an annotation with the
// time of each key's change. Times are those of the API server: that of the latest change is known only afterwards, and
// is empty until the next one.
import type { KubeObject } from '../../../analysis/objects';
import { timeOf } from '../../progress/diagnosis';

/** The field manager of the command `secrets`. */
export const SECRETS_MANAGER = 'cdk8s-patterns-secrets';
/** The annotation of a Secret with the time of each key's change, as JSON. */
export const KEY_CHANGES = 'cdk8s-patterns/key-changes';

/** An entry of `managedFields`. */
interface Write {
  readonly manager?: string;
  readonly time?: string;
  readonly fieldsV1?: { [field: string]: object | undefined };
}

/** Returns when a key of a Secret was last set or removed, or without a key, any of them. */
export function changedAt(secret: KubeObject, key?: string): number {
  const ofOthers = writesOf(secret).filter(({ manager, fieldsV1 = {} }) => manager !== SECRETS_MANAGER
    && ['f:data', 'f:stringData'].some((field) =>
      fieldsV1[field] && (key === undefined || `f:${key}` in fieldsV1[field]!)));
  const own = [...recordedIn(secret)].filter(([name]) => key === undefined || name === key).map(([, time]) => time);
  return Math.max(...[secret.metadata.creationTimestamp, ...ofOthers.map(({ time }) => time), ...own].map(timeOf));
}

/** Returns the value of the annotation for a change of these keys. It differs each time, so that the write counts. */
export function keyChangesAfter(secret: KubeObject | undefined, keys: string[]): string {
  const times = new Map([...secret ? recordedIn(secret) : [], ...keys.map((key): [string, string] => [key, ''])]);
  return JSON.stringify({ after: secret?.metadata.resourceVersion, times: [...times] });
}

/** Returns the keys that `secrets` has set or removed. */
export function changedKeysOf(secret: KubeObject | undefined): string[] {
  return secret ? [...recordedIn(secret).keys()] : [];
}

const writesOf = ({ metadata }: KubeObject): Write[] => metadata.managedFields ?? [];

function recordedIn(secret: KubeObject): Map<string, string> {
  const latest = writesOf(secret).find(({ manager }) => manager === SECRETS_MANAGER)?.time;
  try {
    const times: [string, string][] = JSON.parse(secret.metadata.annotations![KEY_CHANGES]).times;
    return new Map(times.map(([key, time]) => [key, time || (latest ?? secret.metadata.creationTimestamp!)]));
  } catch {
    return new Map();
  }
}
