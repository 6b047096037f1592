// @engines main
// @needs(postgresql-18) readme postgresql-17
import { randomBytes } from 'node:crypto';
import { OWNER_SECRET, SYSTEM_SECRET, canLogIn, encoded, entries, patch, remountSecrets, uriOf } from '../helpers/accounts';
import { apply, exec, find, kubectl, waitFor } from '../helpers/cluster';
import { engine, memberPods, replaced, restore, rollout, settled } from '../helpers/engine';
import { deleteGracefully } from '../helpers/faults';
import { CLIENT } from '../helpers/load';
import { runOperation } from '../helpers/operation';
import { scenario } from '../helpers/scenario';
import { NO_PAUSE } from '../helpers/time-budgets';
import { underLoad } from '../helpers/under-load';
import { waitForNoReason, waitForReason } from '../helpers/wait-reason';
import { GENERATED_SECRET, OWN_SECRET, createOwnSecret, ownUri, withMoreLogins } from './more-logins';

/** The kubelet updates a mounted Secret within a minute and a half. */
const APPLIED_SECONDS = 240;
/** Characters that need quoting in URIs, SQL, YAML, pgpass or the shell. */
const SPECIAL = '@:/ #%\'"\\$&';

const newPassword = (special = SPECIAL): string => `${randomBytes(4).toString('hex')}${special}${randomBytes(4).toString('hex')}`;
const secondsSince = (start: number): string => `${((Date.now() - start) / 1000).toFixed(0)} s`;

/** Changes only the password in a client's Secret, and waits until its `uri` works again. */
async function rotateClient(secret: string, password = newPassword()): Promise<string> {
  const previous = await uriOf(secret);
  const start = Date.now();
  await patch(secret, { password: encoded(password) });
  await waitFor('the password in the uri', APPLIED_SECONDS, async () => decodeURIComponent(new URL(await uriOf(secret)).password) === password);
  const rewritten = secondsSince(start);
  await remountSecrets();
  await waitFor('a login by the new uri', APPLIED_SECONDS, async () => canLogIn(await uriOf(secret)));
  expect(await canLogIn(previous)).toBe(false);
  return `uri rewritten after ${rewritten}, accepted after ${secondsSince(start)}`;
}

/** Changes all system passwords at once, and waits until every member has applied them. */
async function rotateSystem(): Promise<string> {
  const keys = Object.keys(await entries(SYSTEM_SECRET));
  // Erlang accepts only some characters in its cookie
  const passwords = keys.map((key) => newPassword(key.includes('cookie') ? '' : SPECIAL));
  const start = Date.now();
  await patch(SYSTEM_SECRET, Object.fromEntries(keys.map((key, i) => [key, encoded(passwords[i])])));
  const byKey = Object.fromEntries(keys.map((key, i) => [key, passwords[i]]));
  for (const { metadata: { name } } of await memberPods()) {
    await waitFor(`${name} to apply the system passwords`, APPLIED_SECONDS, async () => engine.usesPasswords?.(name, byKey)
      ?? await exec(name, ['cat', ...keys.map((key) => `/dev/shm/system-passwords/${key}`)]) === passwords.join(''));
  }
  return `${keys.length} system passwords applied by all members after ${secondsSince(start)}`;
}

const containerIds = async (): Promise<string[]> =>
  (await memberPods()).flatMap((pod) => pod.status.containerStatuses.map((status: { containerID: string }) => status.containerID));

describe('password rotation under constant writes', () => {
  const ledger = underLoad({ after: restore });

  scenario('all passwords are rotated without a restart, and clients log in by the uri', () =>
    runOperation(ledger(), 'all passwords rotated', NO_PAUSE, async () => {
      const before = await containerIds();
      const system = await rotateSystem();
      // the controller needs its new system password for this
      const password = newPassword();
      const client = await rotateClient(OWNER_SECRET, password);
      await waitFor('the password in the client\'s pod', APPLIED_SECONDS, async () => await exec(CLIENT, ['cat', '/credentials/password']) === password);
      await waitForNoReason();
      expect(await containerIds()).toEqual(before);
      for (const name of engine.deployments) await kubectl(['rollout', 'restart', `deployment/${name}`]);
      for (const name of engine.deployments) await rollout(name);
      return `${system}; ${client}`;
    }));

  scenario('after a rotation the primary switches over, and its new pod joins the members that weren\'t restarted', () =>
    runOperation(ledger(), 'the primary replaced after a rotation', engine.pauses.graceful, async () => {
      const { primary } = await settled();
      const system = await rotateSystem();
      await deleteGracefully(primary.metadata.name);
      await replaced(primary);
      await settled();
      await waitForNoReason();
      return system;
    }));

  scenario('the uri of an additional user and the uri in a user\'s own Secret follow their passwords', () =>
    runOperation(ledger(), 'passwords of further Secrets rotated', NO_PAUSE, async () => {
      const [own, generated] = [`secret/${OWN_SECRET}`, GENERATED_SECRET];
      const uri = await ownUri(newPassword(''));
      await kubectl(['delete', own, '--ignore-not-found']);
      await createOwnSecret(uri);
      await apply(withMoreLogins());
      await waitFor('both users', APPLIED_SECONDS, async () => await find(generated) && await canLogIn(uri) && canLogIn(await uriOf(generated)));
      const results = await Promise.all([rotateClient(own), rotateClient(generated)]);

      // as a tool would that has the first uri in its source
      await patch(own, { uri: encoded(uri) });
      const reason = await waitForReason('the uri in the Secret audit-vault', 'remove the key');
      await patch(own, { uri: null });
      await waitForNoReason();
      return `${results.join('; ')}; "${reason}"`;
    }));
});
