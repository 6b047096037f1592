import { ApiObject } from 'cdk8s';
import type { Construct, IConstruct } from 'constructs';
import type { Check } from '../../core';
import { Connection, IConnectable, NetworkPolicy } from '../../pod/network';
import type { JobWorkload, OrderedWorkload, ProgramPodProps } from '../../workload';

/** A workload in `before` or `after` of a migration. */
export interface RelatedWorkload extends OrderedWorkload {
  readonly construct: IConstruct;
  /** Its name in error messages: `before[0]`. */
  readonly prop: string;
}

/** The input of an ordering strategy. */
export interface OrderedMigration {
  readonly construct: Construct;
  readonly check: Check;
  readonly before: RelatedWorkload[];
  readonly after: RelatedWorkload[];
  readonly toolsImage: string;
}

/** Implements an `Ordering` for one migration. */
export interface OrderingStrategy {
  /** Modifies the pods of the migration before its Job is created. */
  adapt?(pods: ProgramPodProps): ProgramPodProps;

  /** Enforces the order. Called after the Job is created. */
  apply(workload: JobWorkload): void;

  /** Called after each `connectTo` of the migration. */
  connect?(target: IConnectable): void;
}

/** Returns the NetworkPolicy and the ports of a target, if the app manages its pods. */
export function podsOf({ check, construct }: OrderedMigration, target: IConnectable) {
  const connection = Connection._of(check, 'connectTo', target);
  const { targetSide, ports } = connection._resolve(check, construct, true);
  return targetSide?.networkPolicy instanceof NetworkPolicy ? { name: connection.name, policy: targetSide.networkPolicy, ports } : undefined;
}

/** Returns all API objects in a construct. */
export function objectsOf(construct: IConstruct): ApiObject[] {
  return construct.node.findAll().filter((node): node is ApiObject => ApiObject.isApiObject(node));
}
