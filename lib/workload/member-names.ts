import type { Construct } from 'constructs';
import { serviceHost } from './service-port';

/** Returns the pod names of the members: `<name>-0`, … */
export function memberNames(name: string, members: number): string[] {
  return Array(members).fill(name).map((_, i) => `${name}-${i}`);
}

/** The Service that gives each member a DNS name. */
export function headlessName(name: string): string {
  return `${name}-headless`;
}

/** Returns the DNS names of the members by ordinal, under the headless `service` in the namespace of `scope`. */
export function memberHosts(scope: Construct, name: string, members: number, service = headlessName(name)): string[] {
  const domain = serviceHost(scope, service);
  return memberNames(name, members).map((member) => `${member}.${domain}`);
}
