import type { Construct } from 'constructs';
import { derivedKeysOf } from '../config';
import { BindingContent, SERVICE_BINDING_ROOT } from './binding';
import { PLACEHOLDER, derivedEntries } from './derived-entries';

/** The key of a Secret in which External Secrets keeps a derived entry in step with the password. */
export interface OperatorDerived {
  readonly secret: string;
  /** A Go template. */
  readonly template: string;
}

/** Returns how the operator derives an entry such as `uri`, if all its secret parts are of one ExternalSecret. */
export function derivedByOperator(
  client: Construct, { facts, folder }: { facts: BindingContent; folder: string }, entry: string,
): OperatorDerived | undefined {
  const text = new Map(Object.entries(derivedEntries(facts, `${SERVICE_BINDING_ROOT}/${folder}`))).get(entry) ?? '';
  const parts = [...text.matchAll(PLACEHOLDER)].map(([, part]) => part);
  const source = facts.secrets.find(({ name, keys }) =>
    parts.length > 0 && parts.every((part) => part in keys) && derivedKeysOf(client, name));
  return source && {
    secret: source.name,
    // `urlquery` writes a space as a plus sign, which only the query of a URL reads that way
    template: text.replace(PLACEHOLDER,
      (_, part) => `{{ index . "${source.keys[part]}" | urlquery | replace "+" "%20" }}`),
  };
}
