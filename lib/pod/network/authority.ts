import type { Construct } from 'constructs';
import { Slot, pickBy } from '../../core';
import { BindingContent, CA_CERTIFICATE, mountedCaFile } from './binding';

/** The key that has `verify-ca` once all servers present a certificate, and `prefer` before. */
export const VERIFICATION = 'verification';

/** Marks a public construct whose pod template must stay as it is: a Job would run again, or be rejected. */
export const HAS_FIXED_TEMPLATE = new Slot<boolean>('fixed-template');

/** Whether the server follows the default: it has a certificate only after the rolling update that brings it. */
export function offersTls({ authority, entries }: BindingContent): boolean {
  return authority !== undefined && entries.sslmode === 'disable';
}

/** Returns a binding as a client gets it: with the CAs from the server's controller, unless its template is fixed. */
export function bindingFor(client: Construct, facts: BindingContent): BindingContent {
  const { authority, entries, secrets, mountedCa } = facts;
  if (authority === undefined || HAS_FIXED_TEMPLATE.get(client)) {
    return { ...facts, authority: undefined };
  }
  // URIs have the path of the declared certificate's CA
  const folder = mountedCa ?? authority.secret;
  const keys = { [CA_CERTIFICATE]: authority.key, ...offersTls(facts) && { sslmode: 'sslmode' } };
  return {
    ...facts,
    mountedCa: folder,
    entries: { ...pickBy(entries, (entry) => !(entry in keys)), 'ca-file': mountedCaFile(folder) },
    secrets: [...secrets.filter(({ name }) => name !== mountedCa), { name: authority.secret, keys }],
  };
}
