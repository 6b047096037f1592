import { isUtf8 } from 'buffer';
import { creatorOf } from '../../releases/rules';
import { KubeObject, ObjectSet, hasController, isOfMembers } from '../../../analysis/objects';
import { Changes, SecretStore, Session, valuesOf } from '../../cluster';
import { Waiting } from '../../system';
import { InputError } from '../../terminal';

/** The key of a client's Secret that the controller of its server follows. */
const PASSWORD = 'password';
const SHORTEST = 8;
const POLL_MS = 500;

/** Whether a change is that of the password in a Secret that the library has generated for a client. */
export function isRotation(secret: KubeObject, changes: Changes, live: ObjectSet): boolean {
  const labels = creatorOf(secret, live)?.metadata.labels ?? {};
  const members = live.ofType('StatefulSet').filter(isOfMembers)
    .find(({ metadata }) => metadata.name === labels['app.kubernetes.io/instance']);
  return changes.size === 1 && changes.get(PASSWORD) !== undefined && valuesOf(secret).has(PASSWORD)
    && members !== undefined && hasController(members, live) && !secret.metadata.ownerReferences?.length;
}

/** Throws if the controller would reject a password. */
export function checkPassword(changes: Changes): void {
  const value = changes.get(PASSWORD)!;
  if (!isUtf8(value) || [...value.toString()].length < SHORTEST || /\p{Cc}/u.test(value.toString())) {
    throw new InputError(`${PASSWORD} must be text of at least ${SHORTEST} characters in one line, and nothing was `
      + 'changed: use --generate --replace');
  }
}

/** Waits until each URL in the Secret has its password. The controller writes them once the server has it. */
export async function awaitServer(session: Session, name: string, seconds: number): Promise<void> {
  const hasFollowed = async (): Promise<boolean> => {
    const values = valuesOf((await SecretStore.open(session, name)).secret);
    const inUrls = [...values.values()].flatMap((value) => /^\w+:\/\/[^/:@]*:([^/@]+)@/.exec(`${value}`)?.[1] ?? []);
    return inUrls.every((password) => decodeURIComponent(password) === `${values.get(PASSWORD)}`);
  };
  await new Waiting(POLL_MS).until('the server', seconds, hasFollowed).catch(() => Promise.reject(new InputError(
    `the Secret ${name} has the new password, and its server hasn't taken it yet: check status, and repeat the command`,
  )));
}
