import type { ApiObject } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { IConstruct } from 'constructs';
import type { ConnectOptions, IConnectable } from '../pod/network';
import { Slot } from '../core';
import type { ResolvedRollout } from './rollout';

/** A workload that can connect to targets, and whose rollout can wait for a `Migration`. */
export interface IWorkload extends IConstruct {
  /** Connects the pods to a target. See `StatelessWebApp.connectTo`. */
  connectTo(target: IConnectable, options?: ConnectOptions): void;
}

/** The parts of a workload that a migration needs to order it. */
export interface OrderedWorkload {
  /** The object with the pod template. */
  readonly object: ApiObject;
  readonly pod: GatedPod;
  /** The strategy, if the workload is a Deployment of the library. */
  readonly rollout?: ResolvedRollout;
  /** Whether it is such a Deployment, and `replicas` isn't 0. */
  readonly hasPods?: boolean;
  /** Whether it is a `OneOffJob` that no update of the library may run again. */
  readonly keepsTemplate?: boolean;
}

/** A pod template whose start can be delayed. */
export interface GatedPod {
  /** The image of its main container, if it is known. */
  readonly image?: string;

  /** Adds an environment variable to every container. No container starts until its source exists. */
  addGate(name: string, produce: () => k8s.EnvVar): void;
}

const ORDERED = new Slot<OrderedWorkload>('ordered-workload');

/** Registers a public construct as a workload that migrations can order. */
export function setOrdered(construct: IConstruct, workload: OrderedWorkload): void {
  ORDERED.set(construct, workload);
}

/** Returns the registered workload, or `undefined` for any other value. */
export function orderedOf(value: unknown): OrderedWorkload | undefined {
  return typeof value === 'object' && value !== null ? ORDERED.get(value as IConstruct) : undefined;
}
