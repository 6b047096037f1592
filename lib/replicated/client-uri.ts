import type { Check } from '../core';
import type { AccountReach, ClientAccount } from '../engines';

/** A placeholder in `clientUri` or `clientJdbc` of an engine. */
const PLACEHOLDER = /\{([^{}]*)\}/g;
const ADDRESS = ['host', 'port'];
const KNOWN = ['username', 'password', ...ADDRESS, 'database'];
const NUMBER = 'databaseNumber';

/** Replaces the placeholders that have a value, and keeps all others. */
export function fillPlaceholders(text: string, values: { [key: string]: string | undefined }): string {
  return text.replace(PLACEHOLDER, (whole, key: string) => values[key] ?? whole);
}

/** Checks the template of the connection URI. */
export function checkUri(check: Check, prop: string, uri: string, isKeyValueStore: boolean): void {
  const keys = checkPlaceholders(check, prop, uri, isKeyValueStore ? ['username', 'password', ...ADDRESS, NUMBER] : KNOWN);
  check.that(!/[{}]/.test(uri.replace(PLACEHOLDER, '')) && keys.includes('username') && keys.includes('password'),
    `${prop} must have {username} and {password} in it, and no other brace, got '${uri}': write one such as 'nats://{username}:{password}@{host}:{port}'`);
}

/** Checks the template of the JDBC URL. A password in it would be readable in the YAML, or out of date. */
export function checkJdbc(check: Check, prop: string, url: string, uri: string): void {
  checkPlaceholders(check, prop, url, hasDatabases(uri) ? [...ADDRESS, 'database'] : ADDRESS);
  check.that(url.startsWith('jdbc:') && !/[{}]/.test(url.replace(PLACEHOLDER, '')),
    `${prop} must begin with 'jdbc:', and have no other brace in it, got '${url}': write one such as 'jdbc:mysql://{host}:{port}/{database}'`);
}

function checkPlaceholders(check: Check, prop: string, url: string, known: string[]): string[] {
  check.string(prop, url);
  const keys = [...url.matchAll(PLACEHOLDER)].map(([, key]) => key);
  const unknown = keys.find((key) => !known.includes(key));
  check.that(unknown === undefined, `${prop} has the unknown placeholder {${unknown}}: use ${known.join(', ')}`);
  return keys;
}

/** Whether the engine with this URI has databases. */
export function hasDatabases(uri: string | undefined): boolean {
  return uri?.includes('{database}') ?? false;
}

/** Returns the entry `database` of a login, and the values of the placeholders for it. */
export function databaseOf({ database, databaseNumber = 0 }: Pick<ClientAccount, 'database' | 'databaseNumber'>, uri = '') {
  return uri.includes(`{${NUMBER}}`) ? { database: String(databaseNumber), [NUMBER]: String(databaseNumber) } : { database };
}

/** Returns the paths that the URI of an account can have, if it is limited to some virtual hosts. */
export function pathsOf({ virtualHosts }: AccountReach): string[] | undefined {
  return virtualHosts?.map((name) => `/${encodeURIComponent(name)}`);
}

/** Returns the template of a URI with the first of these paths. */
export function uriFor(account: AccountReach, uri: string): string {
  return uri.replace(/\/[^/]*$/, (path) => pathsOf(account)?.[0] ?? path);
}

/** Returns the key of a URI in the Secret of a client. Each has its own, so that running pods keep theirs during a rollout. */
export function uriKeyOf({ verifies, isPooler }: { readonly verifies?: boolean; readonly isPooler?: boolean }): string {
  return `${verifies ? 'verifying-' : ''}${isPooler ? 'pooler-' : ''}uri`;
}
