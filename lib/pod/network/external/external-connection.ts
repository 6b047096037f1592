import { copyOf } from '../../../core';
import { serviceEntries } from '../binding';
import type { Target } from '../target';
import { BindingOptions, externalBinding } from './binding-options';
import { checkKind, checkNoBinding, openPorts, resolveLocation } from './external-target';

/** A host outside the cluster: a managed service, a virtual machine, an API on the internet. */
export interface ExternalConnectionProps extends BindingOptions {
  /**
   * The host name or IP address. Without a `kind` it can be a wildcard: `*.example.com` matches subdomains of any depth with Cilium, and one label
   * with GKE.
   */
  readonly host: string;

  /** The TCP ports that it listens on. The binding has the first one. */
  readonly ports: number[];

  /**
   * The CIDR blocks of the host, for the egress rule: `203.0.113.0/24`.
   *
   * @default - `host`, if it is an IP address or `EgressByName` is used; otherwise all public IPv4 addresses
   */
  readonly cidrs?: string[];

  /**
   * The type of the service, such as `kafka`: the binding entry `type`.
   *
   * @default - no binding
   */
  readonly kind?: string;
}

const WHAT = 'Connection.external()';

export function toExternal(props: ExternalConnectionProps): Target {
  const given = copyOf(props);
  return {
    name: given?.name ?? given?.kind ?? given?.host,
    reach: (check, client) => {
      const { kind, ...checked } = check.props(WHAT, given, 'ExternalConnectionProps');
      const context = { check, client, what: WHAT };
      const location = resolveLocation(context, checked, kind === undefined);
      const ports = openPorts(context, checked.ports);
      if (kind === undefined) {
        checkNoBinding(context, checked);
        return { ...location, ports };
      }
      checkKind(context, kind);
      return { ...location, ports, facts: externalBinding(context, serviceEntries(kind, checked.host, ports[0].port), checked) };
    },
  };
}
