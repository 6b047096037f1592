import { ProfileFact } from '../../core';

/** The implementation of Services of type `LoadBalancer`. */
export enum LoadBalancerController {
  /** EKS with the AWS Load Balancer Controller, or with the legacy controller. */
  AWS = 'aws',
  /** EKS Auto Mode. */
  AWS_AUTO_MODE = 'aws-auto-mode',
  /** GKE. */
  GKE = 'gke',
  /** AKS. */
  AZURE = 'azure',
  /** ServiceLB of k3s, which uses the ports of the nodes. */
  SERVICE_LB = 'servicelb',
}

export const LOAD_BALANCER_CONTROLLER = new ProfileFact<LoadBalancerController | undefined>('loadBalancerController', undefined,
  (check, prop, controller) => check.oneOf(prop, controller, Object.values(LoadBalancerController)));
