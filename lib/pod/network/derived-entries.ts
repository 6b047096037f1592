import { isIPv6 } from 'net';
import { pickBy } from '../../core';
import { BindingContent, CA_CERTIFICATE, entryNames } from './binding';

/** Values by entry. `{password}` stands for the percent-encoded value of that entry, which only a Secret has. */
export interface Templates {
  readonly [entry: string]: string;
}

/** Returns the placeholder of an entry, if the binding has that entry. */
type Refer = (entry: string) => string | undefined;

/** What the URLs of a server are made of. */
interface Parts {
  readonly entries: BindingContent['entries'];
  readonly refer: Refer;
  /** `user:password@`, as far as the binding has them. */
  readonly login: string;
  /** `host:port/database` */
  readonly location: string;
  readonly caFile?: string;
}

export const PLACEHOLDER = /\{([a-z-]+)\}/g;

/** Whether a template has a value that is only known in the cluster. */
export const hasPlaceholder = (template: string): boolean => template.search(PLACEHOLDER) >= 0;

/**
 * Returns the entries that follow from those of a binding, so that a managed server offers the same variables as one of
 * this library. `path`: the folder of the binding.
 */
export function derivedEntries(facts: BindingContent, path: string): Templates {
  const { entries, server, uriTemplate } = facts;
  const known = entryNames(facts);
  // the other endpoints of an engine, such as its Sentinels, have other protocols
  const derive = server === undefined || entries.type === 'postgresql' ? BY_TYPE.get(entries.type) : undefined;
  const parts = partsOf(facts, path);
  // for a URL of another form than `uri`
  const encoded = { 'encoded-username': parts.refer('username'), 'encoded-password': parts.refer('password') };
  const all = { ...derive?.(parts), ...uriTemplate && { uri: uriTemplate }, ...encoded };
  const fill = (template: string): string => template.replace(PLACEHOLDER,
    (whole, entry) => entries[entry] === undefined ? whole : encodeURIComponent(entries[entry]));
  const added = pickBy(all, (entry, template) => template !== undefined && !known.includes(entry));
  return Object.fromEntries(Object.entries(added).map(([entry, template]) => [entry, fill(template!)]));
}

function partsOf(facts: BindingContent, path: string): Parts {
  const { entries, entries: { host = '{host}' } } = facts;
  const refer: Refer = (entry) => entryNames(facts).includes(entry) ? `{${entry}}` : undefined;
  const login = `${refer('username') ?? ''}${refer('password') ? ':{password}' : ''}`;
  return {
    entries,
    refer,
    login: login && `${login}@`,
    location: `${isIPv6(host) ? `[${host}]` : host}:{port}${refer('database') ? '/{database}' : ''}`,
    caFile: refer(CA_CERTIFICATE) && `${path}/${CA_CERTIFICATE}`,
  };
}

function query(parameters: Partial<Templates>): string {
  const pairs = Object.entries(parameters).filter(([, value]) => value !== undefined).map((pair) => pair.join('='));
  return pairs.length > 0 ? `?${pairs.join('&')}` : '';
}

function postgresql({ entries, refer, login, location, caFile }: Parts): Partial<Templates> {
  const tls = { sslmode: refer('sslmode'), sslrootcert: caFile ?? refer('sslrootcert') };
  // JDBC would look for a file with this name
  const ofJava = entries.sslrootcert === 'system' && caFile === undefined
    ? { sslmode: tls.sslmode, sslfactory: 'org.postgresql.ssl.DefaultJavaSSLFactory' }
    : tls;
  return {
    'uri': `postgresql://${login}${location}${query(tls)}`,
    'jdbc': `jdbc:postgresql://${location}${refer('database') ? '' : '/'}${query(ofJava)}`,
    'sslmode': 'prefer',
    'sslrootcert': caFile,
    'ca-file': caFile,
  };
}

function mysql({ refer, login, location, caFile }: Parts): Partial<Templates> {
  return {
    'uri': `mysql://${login}${location}${query({ 'ssl-mode': refer('ssl-mode'), 'ssl-ca': caFile })}`,
    'jdbc': `jdbc:mysql://${location}${query({ sslMode: refer('ssl-mode') })}`,
    'ca-file': caFile,
  };
}

function redis({ entries, login, location, caFile }: Parts): Partial<Templates> {
  // valkey-cli would log in with an empty user name
  const user = login.startsWith(':') ? 'default' : '';
  return {
    'uri': `${entries.tls === 'true' ? 'rediss' : 'redis'}://${user}${login}${location}`,
    'username': 'default',
    'database': '0',
    'ca-file': caFile,
  };
}

const BY_TYPE = new Map(Object.entries({ postgresql, mysql, redis }));
