import { AppSecret, FileSource, PlainText } from '../../config';
import { quote } from '../../../core';
import type { BindingContent, SecretEntries } from '../binding';
import type { ConnectionContext } from './external-target';

/** The binding of a service that this library doesn't manage: its name, credentials and additional entries. */
export interface BindingOptions {
  /**
   * The name of the binding: its files are in `$SERVICE_BINDING_ROOT/<name>/`.
   *
   * @default - the type of the service: `postgresql`, `mysql`, `redis`, `s3`, `smtp` or `http`, like the factory, or else `kind`
   */
  readonly name?: string;

  /**
   * The Secret with the credentials, in the namespace of the client.
   *
   * @default - none
   */
  readonly secret?: AppSecret;

  /**
   * The key in the Secret for each entry: `{ database: 'dbname' }`.
   *
   * @default - each declared key of the Secret is an entry of the same name
   */
  readonly keys?: { [entry: string]: string };

  /**
   * Additional entries that aren't secret: `{ username: 'shop' }`.
   *
   * @default - none
   */
  readonly entries?: { [entry: string]: string };
}

/** An entry is a file. @see https://servicebinding.io/spec/core/1.1.0/#workload-projection */
const ENTRY = /^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$/;
const WAY_OUT = 'would be readable in the YAML: name the Secret that holds it in secret, and its key in keys';
/** The entry with the CA certificates. */
const CA = 'ca.crt';

interface Entries {
  readonly [entry: string]: string;
}

/** Checks and merges the entries of a binding. `own`: the entries that are derived from other props. */
export function externalBinding(context: ConnectionContext, own: Entries, options: BindingOptions, ca?: FileSource): BindingContent {
  const { check, what } = context;
  const { entries = {} } = options;
  const plain = new PlainText(check, {}, WAY_OUT);
  check.map(`${what}: entries`, entries);
  for (const [entry, text] of Object.entries(entries)) {
    plain.named(`${what}: entries`, entry, text);
  }
  const authority = ca === undefined ? {} : caEntry(context, ca, plain);
  const texts = [own, entries, authority.text ?? {}];
  const secrets = [...secretEntries(context, options), ...(authority.secret === undefined ? [] : [authority.secret])];
  checkEntries(context, [...texts, ...secrets.map(({ keys }) => keys)].flatMap((some) => Object.keys(some)));
  return { entries: Object.assign({}, ...texts), secrets };
}

function checkEntries({ check, what }: ConnectionContext, entries: string[]): void {
  for (const entry of entries) {
    check.that(ENTRY.test(entry), () => `${what}: an entry must be a file name of lower-case letters, digits, '-' and '.', got ${quote(entry)}: `
      + 'name it in keys or entries, as in { keys: { password: \'DB_PASSWORD\' } }');
  }
  const twice = entries.find((entry, i) => entries.indexOf(entry) !== i);
  check.that(twice === undefined, `${what}: the entry ${twice} is given twice: leave one of them out, or select the entries of the Secret with keys`);
}

function secretEntries({ check, client, what }: ConnectionContext, { secret, keys }: BindingOptions): SecretEntries[] {
  if (secret === undefined) {
    check.that(keys === undefined, `${what}: keys requires a Secret: set secret`);
    return [];
  }
  check.instance(`${what}: secret`, secret, AppSecret, 'AppSecret.existing(\'orders\', [\'username\', \'password\'])');
  secret._emit(client, `${what}: secret`);
  const used = keys ?? Object.fromEntries(secret.keys.map((key) => [key, key]));
  check.map(`${what}: keys`, used);
  check.that(Object.keys(used).length > 0, `${what}: keys is empty: name one, or leave it out for all`);
  for (const [entry, key] of Object.entries(used)) {
    secret._checkKey(check, `${what}: the entry ${entry}`, key);
  }
  return [{ name: secret.name, keys: used }];
}

function caEntry(
  { check, client, what }: ConnectionContext, ca: FileSource, plain: PlainText,
): { readonly text?: Entries; readonly secret?: SecretEntries } {
  check.instance(`${what}: ca`, ca, FileSource, 'a factory such as FileSource.local(\'ca.crt\')');
  const { files = [], secret, key } = ca._read(client, `${what}: ca`, plain);
  if (secret !== undefined) {
    check.that(key !== undefined, `${what}: ca must be one file, got every key of the Secret '${secret.name}': use FileSource.secret()`);
    return { secret: { name: secret.name, keys: { [CA]: key! } } };
  }
  const [{ path, text }] = files;
  check.that(path === undefined && text !== undefined, `${what}: ca must be one text file: use FileSource.local()`);
  return { text: { [CA]: text! } };
}
