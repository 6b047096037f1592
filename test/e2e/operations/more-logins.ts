import { Credentials, DatabasePrivileges } from '../../../lib';
import { uriWith } from '../helpers/accounts';
import { kubectl } from '../helpers/cluster';
import { engine } from '../helpers/engine';
import { synthBroker } from '../rabbitmq/pipeline-under-test';
import { synthStore } from '../valkey/jobs-under-test';

const { cluster, clients, lifecycle } = engine;

/** The user's own Secret of the login `audit`, and the generated one of `auditor`. */
export const OWN_SECRET = 'audit-vault';
export const GENERATED_SECRET = `secret/${cluster}-${lifecycle ? 'user' : 'account'}-auditor`;

/** The manifests with both logins: as the owner and a user of a database, or as accounts. */
export function withMoreLogins(): string {
  const audit = { name: 'audit', credentials: Credentials.fromSecret(OWN_SECRET) };
  const users = [{ name: 'auditor', privileges: DatabasePrivileges.READ_ONLY }];
  if (lifecycle) return lifecycle.withDatabases([{ ...audit, users }]);
  const accounts = [{ name: cluster }, audit, { name: 'auditor' }];
  return (clients.driver === 'valkey' ? synthStore : synthBroker)({}, { accounts });
}

export const ownUri = (password: string): Promise<string> =>
  uriWith({ username: 'audit', password, ...lifecycle && { pathname: '/audit' } });

export function createOwnSecret(uri: string): Promise<string> {
  const { username, password } = new URL(uri);
  const literals = Object.entries({ username, password, uri }).map(([key, value]) => `--from-literal=${key}=${value}`);
  return kubectl(['create', 'secret', 'generic', OWN_SECRET, ...literals]);
}
