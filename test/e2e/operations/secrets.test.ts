// @engines main
// @needs(postgresql-18) readme postgresql-17
import { OWNER_SECRET, SYSTEM_SECRET, canLogIn, canQuery, decoded, encoded, entries, patch, remountSecrets, uriWith } from '../helpers/accounts';
import { NO_PAUSE } from '../helpers/time-budgets';
import { apply, exec, find, get, kubectl, list, waitFor } from '../helpers/cluster';
import { engine, restore, rolled, rollout, settled } from '../helpers/engine';
import { deleteGracefully } from '../helpers/faults';
import { CLIENT } from '../helpers/load';
import { runOperation } from '../helpers/operation';
import { scenario, scenarioWhere } from '../helpers/scenario';
import { restoreSystemSecret } from '../helpers/system-secret';
import { underLoad } from '../helpers/under-load';
import { waitForReason, waitForNoReason } from '../helpers/wait-reason';
import { OWN_SECRET, createOwnSecret, ownUri, withMoreLogins } from './more-logins';

const { lifecycle, cluster, clients } = engine;
const CONTROLLER = `app.kubernetes.io/instance=${cluster},app.kubernetes.io/component=controller`;
/** Two reconcile loops of the controller. */
const RESTORED_SECONDS = 60;
/** The kubelet updates a mounted Secret within a minute and a half, first for the controller and then for the apps. */
const PROPAGATED_SECONDS = 240;
const LOGIN_SECONDS = 20;

const opens = async (password: string): Promise<boolean> => canLogIn(await uriWith({ password: encodeURIComponent(decoded(password)) }));
/** Retries the login, because a connection may time out on a busy machine. */
const waitForLogin = (password: string): Promise<true> => waitFor('the app to be able to log in', LOGIN_SECONDS, () => opens(password));

const waitForSecret = (name: string): Promise<true> =>
  waitFor(`${name} to be recreated`, RESTORED_SECONDS, async () => await find(name) !== undefined);

describe('deletion and changes of a cluster\'s Secrets under constant writes', () => {
  const ledger = underLoad({ after: restore });

  /** Changes Secrets, and waits until the controller has no reason to wait. Writes must not pause. */
  const withoutPause = (name: string, body: () => Promise<string>): Promise<void> => runOperation(ledger(), name, NO_PAUSE, async () => {
    const found = await body();
    // the load needs the current password to read its rows back
    await remountSecrets();
    await waitForNoReason();
    return found;
  });

  /** Deletes Secrets, and expects that they are recreated with the same values. */
  async function expectRestored(remove: () => Promise<unknown>, ...names: string[]): Promise<string> {
    const before = await Promise.all(names.map(entries));
    const uids = (await Promise.all(names.map((name) => get(name)))).map(({ metadata }) => metadata.uid);
    const began = Date.now();
    await remove();
    await Promise.all(names.map(waitForSecret));
    const seconds = (Date.now() - began) / 1000;
    expect(await Promise.all(names.map(entries))).toEqual(before);
    const now = (await Promise.all(names.map((name) => get(name)))).map(({ metadata }) => metadata.uid);
    for (const [i, uid] of now.entries()) expect(uid).not.toBe(uids[i]);
    const log = await kubectl(['logs', `deployment/${cluster}-controller`, '--tail=-1']);
    for (const name of names) expect(log).toContain(`restore_secret "${name.replace('secret/', '')}"`);
    await waitForLogin((await entries(OWNER_SECRET)).password);
    return `recreated after ${seconds.toFixed(1)} s with the same passwords`;
  }

  scenario('a Secret deleted by name is recreated with the same password', () =>
    withoutPause('the owner\'s Secret deleted', () => expectRestored(() => kubectl(['delete', OWNER_SECRET]), OWNER_SECRET)));

  scenario('pods that start after the deletion of all Secrets get the same passwords', () =>
    withoutPause('all Secrets deleted, a replica and the app replaced', async () => {
      const { primary, members } = await settled();
      const replica = members.find((name) => name !== primary.metadata.name)!;
      const found = await expectRestored(async () => {
        await kubectl(['delete', 'secret', '--all']);
        await deleteGracefully(replica);
        for (const name of engine.deployments) await kubectl(['rollout', 'restart', `deployment/${name}`]);
      }, OWNER_SECRET, SYSTEM_SECRET);
      await rolled();
      for (const name of engine.deployments) await rollout(name);
      return found;
    }));

  scenario('a deletion by the app\'s labels doesn\'t match generated Secrets', () =>
    withoutPause('Secrets deleted by label', async () => {
      const uids = await Promise.all([OWNER_SECRET, SYSTEM_SECRET].map(async (name) => (await get(name)).metadata.uid));
      for (const label of [`app.kubernetes.io/instance=${cluster}`, 'app.kubernetes.io/part-of', 'app.kubernetes.io/managed-by']) {
        await kubectl(['delete', 'secret', '-l', label]);
      }
      expect(await Promise.all([OWNER_SECRET, SYSTEM_SECRET].map(async (name) => (await get(name)).metadata.uid))).toEqual(uids);
      return 'no Secret was deleted';
    }));

  const VALUES = { 'an empty password': ['', 'is empty'], 'a binary password': ['\xff\xfe\x80\x81\xff\xfe\x80\x81', 'isn\'t valid UTF-8'] };
  for (const [name, [value, reason]] of Object.entries(VALUES)) {
    scenario(`${name} isn't applied, and the previous password is restored when the Secret is deleted`, () =>
      withoutPause(name, async () => {
        const { password } = await entries(OWNER_SECRET);
        await patch(OWNER_SECRET, { password: encoded(value) });
        const message = await waitForReason(clients.account, reason);
        await waitForLogin(password);
        await kubectl(['delete', OWNER_SECRET]);
        await waitForSecret(OWNER_SECRET);
        expect((await entries(OWNER_SECRET)).password).toBe(password);
        return `"${message}"; the Secret deleted: recreated with the previous password`;
      }));
  }

  scenario('a wrong user name in the Secret is reported, and changes nothing', () =>
    withoutPause('a wrong user name', async () => {
      const { username, password } = await entries(OWNER_SECRET);
      try {
        await patch(OWNER_SECRET, { username: encoded('mallory') });
        const message = await waitForReason(clients.account, 'mallory');
        await waitForLogin(password);
        expect(await canLogIn(await uriWith({ username: 'mallory' }))).toBe(false);
        return `"${message}"`;
      } finally {
        await patch(OWNER_SECRET, { username });
      }
    }));

  scenario('a login waits for its Secret, and the missing Secret is reported', () =>
    withoutPause('a Secret created after its login', async () => {
      await kubectl(['delete', 'secret', OWN_SECRET, '--ignore-not-found']);
      await apply(withMoreLogins());
      const message = await waitForReason(OWN_SECRET, 'doesn\'t exist');
      await rolled();
      const uri = await ownUri('from-the-vault-1');
      expect(await canLogIn(uri)).toBe(false);
      const began = Date.now();
      await createOwnSecret(uri);
      await waitFor('the login', PROPAGATED_SECONDS, () => canLogIn(uri));
      return `"${message}"; the login exists ${((Date.now() - began) / 1000).toFixed(0)} s after the Secret`;
    }));

  const withTables = scenarioWhere.bind(undefined, lifecycle !== undefined, 'the engine has no tables');
  withTables('a new owner gets the tables of the previous owner, whose login continues to work', () => withoutPause('another owner', async () => {
    const REPORTS = `secret/${cluster}-db-reports`;
    const owned = (name: string): Promise<string> => apply(lifecycle!.withDatabases([{ name: 'reports', owner: name }]));
    await owned('alice');
    await waitForSecret(REPORTS);
    const { password } = await entries(REPORTS);
    const run = (user: string, sql: string): Promise<boolean> => canQuery({ user, password, database: 'reports' }, sql);
    await waitFor('alice to own a table', PROPAGATED_SECONDS, () => run('alice', 'create table made_by_alice (id int primary key)'));
    const began = Date.now();
    await owned('bob');
    await waitFor('bob to own it', PROPAGATED_SECONDS, () => run('bob', 'alter table made_by_alice add column by_bob int'));
    const seconds = (Date.now() - began) / 1000;
    expect(await run('alice', 'select by_bob from made_by_alice')).toBe(true);
    expect(await entries(REPORTS)).toMatchObject({ username: encoded('bob'), password });
    return `the new owner has access ${seconds.toFixed(0)} s after the apply, with the same password`;
  }));

  scenario('a changed password is applied to the server, and open connections continue', () =>
    withoutPause('the owner\'s password changed', async () => {
      const { password } = await entries(OWNER_SECRET);
      const rotated = encoded('rotated-by-the-vault-1');
      const began = Date.now();
      await patch(OWNER_SECRET, { password: rotated });
      let [applied, lockedOut] = [0, 0];
      await waitFor('server and clients to have the password', PROPAGATED_SECONDS, async () => {
        const started = Date.now();
        const mounted = (await exec(CLIENT, ['cat', '/credentials/password'])).trim();
        const works = await opens(encoded(mounted));
        if (!works) lockedOut += (Date.now() - started) / 1000;
        if (!applied && await opens(rotated)) applied = (Date.now() - began) / 1000;
        return applied > 0 && works && encoded(mounted) === rotated;
      });
      expect(await opens(password)).toBe(false);
      return `the server has it after ${applied.toFixed(0)} s, an app that reads the file after ${((Date.now() - began) / 1000).toFixed(0)} s; `
        + `new connections are rejected for ${lockedOut.toFixed(0)} s in between`;
    }));

  scenario('a deletion of all Secrets without the controller is reported, and the documented command restores the system Secret', () =>
    withoutPause('all Secrets deleted while the controller was down', async () => {
      const before = await entries(SYSTEM_SECRET);
      await kubectl(['scale', `deployment/${cluster}-controller`, '--replicas=0']);
      await waitFor('the controller to be gone', RESTORED_SECONDS, async () => (await list('pods', CONTROLLER)).length === 0);
      await kubectl(['delete', OWNER_SECRET, SYSTEM_SECRET]);
      await kubectl(['scale', `deployment/${cluster}-controller`, '--replicas=1']);
      const message = await waitForReason(`the Secret ${cluster}-system is missing`);
      await restoreSystemSecret();
      expect(await entries(SYSTEM_SECRET)).toEqual(before);
      await waitForSecret(OWNER_SECRET);
      const { password } = await entries(OWNER_SECRET);
      await waitFor('the server to have the new password', PROPAGATED_SECONDS, () => opens(password));
      return `"${message}"; the owner's Secret has a new password, which works on the server`;
    }));
});
