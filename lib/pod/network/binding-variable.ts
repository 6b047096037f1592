import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { Check, Slot, quote } from '../../core';
import { derivedKeysOf, escapeReferences } from '../config';
import { BindingContent, CA_CERTIFICATE, SERVICE_BINDING_ROOT, entryNames, mountedCaFile } from './binding';
import { derivedEntries, hasPlaceholder } from './derived-entries';
import { derivedByOperator } from './operator-derived';

/** The name of the workload of a public construct. It is set before the construct's variables are rendered. */
export const WORKLOAD_NAME = new Slot<string>('workload-name');

/** Other names that Secrets have for the parts of a login. */
const LOGIN_KEYS = { username: /user(-?name)?$/, password: /(pass|passwd|password|pwd|auth|token)$/ };

/** The binding of one workload. */
export interface BindingOfClient {
  /** The public construct. */
  readonly client: Construct;
  readonly workload: string;
  readonly folder: string;
  readonly facts: BindingContent;
}

/** The name of a binding's ConfigMap, and of the Secret with the entries that its pods derive when they start. */
export function bindingName({ workload, folder }: BindingOfClient): string {
  return `${workload}-binding-${folder}`;
}

/** Whether the pods derive or fetch an entry when they start. */
export function isKnownAtStart(binding: BindingOfClient, entry: string): boolean {
  const { client, facts } = binding;
  const derived = new Map(Object.entries(derivedEntries(facts, '')));
  return facts.sharedBy !== undefined || (hasPlaceholder(derived.get(entry) ?? '') && !derivedByOperator(client, binding, entry));
}

/** Returns a variable with the value of one entry. */
export function bindingVariable(check: Check, binding: BindingOfClient, name: string, entry: string): k8s.EnvVar {
  const { folder, facts, facts: { entries, secrets, mountedCa, sharedBy } } = binding;
  const derived = derivedEntries(facts, `${SERVICE_BINDING_ROOT}/${folder}`);
  const known = [...entryNames(facts), ...Object.keys(derived)];
  check.variableName('connectTo', name);
  check.that(sharedBy !== undefined || known.includes(entry),
    `${name} refers to ${quote(entry)} of '${folder}', which has ${known.join(', ')}: use one of these`);
  if (entry === 'uri' && derived.uri !== undefined) {
    checkLogin(check, name, binding);
  }
  const ofOperator = derivedByOperator(binding.client, binding, entry);
  if (ofOperator !== undefined) {
    const key = `${bindingName(binding)}.${entry}`;
    derivedKeysOf(binding.client, ofOperator.secret)!.set(key, ofOperator.template);
    return { name, valueFrom: { secretKeyRef: { name: ofOperator.secret, key } } };
  }
  if (isKnownAtStart(binding, entry)) {
    check.dataKey(`the entry of ${name}`, entry);
    return { name, valueFrom: { secretKeyRef: { name: bindingName(binding), key: entry } } };
  }
  const secret = secrets.find(({ keys }) => Object.keys(keys).includes(entry));
  if (secret !== undefined) {
    return { name, valueFrom: { secretKeyRef: { name: secret.name, key: secret.keys[entry] } } };
  }
  const value = entries[entry] ?? derived[entry];
  // an entry names a file relative to the binding, but a variable needs its whole path
  const isFile = mountedCa !== undefined && value === CA_CERTIFICATE;
  return { name, value: escapeReferences(isFile ? mountedCaFile(mountedCa) : value) };
}

/** Rejects a derived URI that would omit a part of the login, because the Secret has it under another name. */
function checkLogin(check: Check, variable: string, { folder, facts }: BindingOfClient): void {
  const keys = facts.secrets.flatMap((secret) => Object.entries(secret.keys));
  for (const [entry, pattern] of Object.entries(LOGIN_KEYS)) {
    const meant = keys.find(([other]) => pattern.test(other))?.[1];
    check.that(meant === undefined || entryNames(facts).includes(entry),
      `${variable} would have a uri without a ${entry}, because '${folder}' has no such entry: `
      + `name the entries in keys, as in { ${entry}: '${meant}' }`);
  }
}
