import { ProfileFact } from '../core';

/** The component that adds nodes for Pending pods. */
export enum NodeAutoscaler {
  /** Cluster Autoscaler, or no autoscaler: scheduling preferences never add a node. */
  CLUSTER_AUTOSCALER = 'cluster-autoscaler',
  /**
   * Karpenter, which treats preferences as requirements, and would add a node for each replica.
   *
   * @see https://github.com/aws/karpenter-provider-aws/issues/3406
   */
  KARPENTER = 'karpenter',
}

export const NODE_AUTOSCALER = new ProfileFact<NodeAutoscaler>('nodeAutoscaler', NodeAutoscaler.CLUSTER_AUTOSCALER,
  (check, prop, value) => check.oneOf(prop, value, Object.values(NodeAutoscaler)));
