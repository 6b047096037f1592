import type { Construct } from 'constructs';
import { Slot, pickBy } from '../../core';
import { BindingContent, CA_CERTIFICATE, SecretEntries, mountedCaFile } from './binding';

/** The key that has `verify-ca` once all servers present a certificate, and `prefer` before. */
export const VERIFICATION = 'verification';

/** Marks a public construct whose pod template must stay as it is: a Job would run again, or be rejected. */
export const HAS_FIXED_TEMPLATE = new Slot<boolean>('fixed-template');

/** Whether the server follows the default: it has a certificate only after the rolling update that brings it. */
export function offersTls({ authority, entries }: BindingContent): boolean {
  return authority !== undefined && entries.sslmode === 'disable';
}

/** Returns the entries that come from the Secret with the server's CAs, if it has one. */
export function authorityEntries(facts: BindingContent): SecretEntries | undefined {
  const { authority } = facts;
  return authority && {
    name: authority.secret,
    keys: { [CA_CERTIFICATE]: authority.key, ...offersTls(facts) && { sslmode: 'sslmode' } },
  };
}

/** Returns a binding as a client gets it: with the CAs from the server's controller, unless its template is fixed. */
export function bindingFor(client: Construct, facts: BindingContent): BindingContent {
  const { entries, secrets, mountedCa } = facts;
  const authority = authorityEntries(facts);
  if (authority === undefined || HAS_FIXED_TEMPLATE.get(client)) {
    return { ...facts, authority: undefined };
  }
  // URIs have the path of the declared certificate's CA
  const folder = mountedCa ?? authority.name;
  return {
    ...facts,
    mountedCa: folder,
    entries: { ...pickBy(entries, (entry) => !(entry in authority.keys)), 'ca-file': mountedCaFile(folder) },
    secrets: [...secrets.filter(({ name }) => name !== mountedCa), authority],
  };
}
