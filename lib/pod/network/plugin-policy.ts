import type { ApiObject } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import type { Labels } from '../../core';
import type { OpenPort } from './port-aliases';

/** A port of a rule by its number or its name. */
export interface RulePort extends Omit<OpenPort, 'port'> {
  readonly port: number | string;
}

/** An egress rule for a host name. */
export interface NameRule {
  /** `pay.example.com`, `*.example.com` */
  readonly name: string;
  readonly ports: OpenPort[];
}

/** Cilium's entities for nodes. @see https://docs.cilium.io/en/stable/security/policy/layer3/#entities-based */
export enum NodeEntity {
  /** The node of the pod. */
  HOST = 'host',
  API_SERVER = 'kube-apiserver',
}

/** A rule for an entity of Cilium. */
export interface EntityRule {
  readonly entity: string;
  readonly ports: RulePort[];
}

/** The rules that a NetworkPolicy can't express, or not with every network plugin. */
export interface PluginRules {
  readonly names: NameRule[];
  readonly fromEntities: EntityRule[];
  readonly toEntities: EntityRule[];
  /** The DNS rules of the NetworkPolicy. */
  readonly resolvers: k8s.NetworkPolicyEgressRule[];
  /** The ports of DNS servers on the pod's node. */
  readonly nodeDnsPorts: OpenPort[];
}

/** Creates a policy of the network plugin, with the name and the pods of a NetworkPolicy. `rules` is called at synthesis. */
export type EmitPluginPolicy = (scope: Construct, policy: { readonly name: string; readonly labels: Labels }, rules: () => PluginRules) => ApiObject;

export function isWildcard(name: string): boolean {
  return name.startsWith('*.');
}
