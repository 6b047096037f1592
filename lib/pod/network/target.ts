import type { Construct } from 'constructs';
import type { Check, Labels } from '../../core';
import type { BindingContent } from './binding';
import type { NetworkPolicy } from './network-policy';
import type { Peer, PeerPolicy } from './peer';
import type { OpenPort } from './port-aliases';

/** The destination of a connection. */
export interface Target {
  /** The name of the binding, and of its directory. */
  readonly name: string;

  /** The backend for an `Exposure`, if the target is a port of a Service. */
  readonly served?: Backend;

  /** The construct of this app that it points to. */
  readonly owner?: { readonly scope: Construct; readonly networkPolicy: NetworkPolicy };

  /** Checks the target for a client, and returns its peer, ports and binding. */
  reach(check: Check, client: Construct, networkOnly?: boolean): ResolvedTarget;
}

/** A port of a Service that a construct has created. */
export interface Backend {
  /** The construct that owns the Service. */
  readonly scope: Construct;
  readonly labels: Labels;
  readonly service: string;
  readonly servicePort: number;
  /** The container port. */
  readonly port: OpenPort & { readonly name: string };
  readonly appProtocol?: string;
  /** Whether it is known to accept passwords without TLS. */
  readonly isUnencrypted?: boolean;
  readonly networkPolicy: NetworkPolicy;
}

/** A target as one client sees it. */
export interface ResolvedTarget {
  /** The container ports: NetworkPolicies don't match the ports of a Service. */
  readonly ports: OpenPort[];
  /** The destination of the client's egress rule. */
  readonly destination: Peer | HostName;
  /** The NetworkPolicy of the target, if this library manages it. */
  readonly targetSide?: TargetPolicy;
  /** The content of the binding, if there is one. */
  readonly facts?: BindingContent;
  /** Whether it is a backup store, or the token service for one. */
  readonly isStore?: boolean;
}

/** A destination whose addresses aren't known. */
export interface HostName {
  readonly hostName: string;
  /** Other names that clients derive from it. */
  readonly aliases?: string[];
}

interface TargetPolicy {
  readonly networkPolicy: PeerPolicy;
  /** Returns the peer that selects a client with these labels in the target's policy. */
  readonly from: (labels: { [key: string]: string }) => Peer;
}
