import { isIP } from 'net';
import type { FileSource } from '../../config';
import { Check, StructName, copyOf, pickBy } from '../../../core';
import { serviceEntries } from '../binding';
import { Peer } from '../peer';
import { PRIVATE_NAME, hasPublicAddresses } from '../public-addresses';
import type { ResolvedTarget, Target } from '../target';
import { BindingOptions, externalBinding } from './binding-options';
import { resolveLocation } from './external-target';

/** A service that this library doesn't manage, outside or inside the cluster. */
export interface ServiceConnectionProps extends BindingOptions {
  /** The host name or IP address: `db.example.com`, or the name of a Service in this cluster. */
  readonly host: string;

  /**
   * The port that clients use.
   *
   * @default - the standard port of the protocol
   */
  readonly port?: number;

  /**
   * The CIDR blocks of the host, for the egress rule: `203.0.113.0/24`.
   *
   * @default - `host`, if it is an IP address or `EgressByName` is used; otherwise all public IPv4 addresses
   */
  readonly cidrs?: string[];

  /**
   * The pods of a service in this cluster, which an operator or a Helm chart manages.
   *
   * @default - the service is outside the cluster
   */
  readonly pods?: Peer;

  /**
   * The port of these pods: the `targetPort` of their Service.
   *
   * @default - `port`
   */
  readonly podPort?: number;
}

/** A type of service, such as Redis. `P`: its props. */
export interface ServiceKind<P> {
  /** The name of the factory in error messages. */
  readonly what: string;
  readonly type: string;
  readonly struct: StructName;
  /** Checks the props that are specific to this type. */
  readonly describe: (check: Check, props: P) => ServiceDetails;
}

interface ServiceDetails {
  /** The default port. */
  readonly port: number;
  /** The entries that are specific to this type. */
  readonly entries: (address: Address) => { [entry: string]: string | undefined };
  readonly ca?: FileSource;
  /** Other host names that clients connect to. */
  readonly aliases?: string[];
  /** The props that would require TLS, if credentials or data can travel without it. */
  readonly missingTls?: string;
}

interface Address {
  readonly host: string;
  readonly port: number;
}

export function toService<P extends ServiceConnectionProps>({ what, type, struct, describe }: ServiceKind<P>, props: P): Target {
  const given = copyOf(props);
  return {
    name: given?.name ?? type,
    reach: (check, client, networkOnly) => {
      const checked = check.props(what, given, struct);
      const { host, pods, podPort } = checked;
      const context = { check, client, what };
      const { destination, targetSide } = resolveLocation(context, checked);
      const kind = describe(check, checked);
      const { port = kind.port } = checked;
      check.port(`${what}: port`, port);
      check.that(podPort === undefined || pods !== undefined, `${what}: podPort requires pods: leave it out, or give pods`);
      if (podPort !== undefined) {
        check.port(`${what}: podPort`, podPort);
      }
      check.should(networkOnly || kind.missingTls === undefined || !isOnInternet(destination), 'unencrypted-connection',
        `${what} doesn't require TLS of the public host '${host}', so credentials and data can cross the internet in `
        + `plain text: set ${kind.missingTls}, or cidrs if the host has private addresses`);
      const entries = { ...serviceEntries(type, host, port), ...withoutUndefined(kind.entries({ host, port })) };
      return {
        ports: [{ port: podPort ?? port }], facts: externalBinding(context, entries, checked, kind.ca), targetSide,
        destination: 'hostName' in destination ? { ...destination, aliases: kind.aliases } : destination,
      };
    },
  };
}

function isOnInternet(destination: ResolvedTarget['destination']): boolean {
  return destination instanceof Peer ? hasPublicAddresses(destination) : !PRIVATE_NAME.test(destination.hostName);
}

function withoutUndefined(entries: { [entry: string]: string | undefined }): { [entry: string]: string } {
  return pickBy(entries, (_, text) => text !== undefined) as { [entry: string]: string };
}

/** Checks the name of a database, if one is given. */
export function checkDatabase(check: Check, what: string, database: string | undefined): void {
  if (database !== undefined) {
    check.string(`${what}: database`, database);
    check.that(database.trim() !== '', `${what}: database is empty: name it, or leave it out`);
  }
}

export const HTTPS_PORT = 443;
export const HTTP_PORT = 80;

/** The host part of a URL: an IPv6 address needs brackets. */
export function urlHost(host: string): string {
  return isIP(host) === 6 ? `[${host}]` : host;
}

/** The URL of a host. The default port is left out. */
export function httpUrl(tls: boolean, host: string, port: number): string {
  return `${tls ? 'https' : 'http'}://${urlHost(host)}${port === (tls ? HTTPS_PORT : HTTP_PORT) ? '' : `:${port}`}`;
}
