import { ApiObject, Chart } from 'cdk8s';
import type { Construct } from 'constructs';
import { Defaults, Slot, atSynthesis, warnNow } from '../../core';
import type { NetworkPolicy } from '../../pod/network';
import { LOAD_BALANCER_CONTROLLER, LoadBalancerController } from './load-balancer-controller';

/** The times for the removal of a pod from a load balancer. */
export interface Draining {
  /** The default of `lifecycle.preStopSleep`. */
  readonly sleepSeconds: number;
  /** How long requests in progress may continue, if the load balancer would end them at once. */
  readonly timeoutSeconds?: number;
}

/** The load balancers that connect to pods directly. */
export type Cloud = 'aws' | 'gke';

/**
 * @see https://docs.aws.amazon.com/eks/latest/best-practices/load-balancing.html
 * @see https://cloud.google.com/kubernetes-engine/docs/troubleshooting/load-balancing
 */
const DRAINING: { readonly [cloud in Cloud]: Draining } = {
  aws: { sleepSeconds: 40 },
  gke: { sleepSeconds: 120, timeoutSeconds: 60 },
};

/** Raises the `preStop` sleep of the pods that a policy selects. It is missing if they keep their own. */
export const DELAY_STOP = new Slot<(seconds: number) => void>('delay-stop');

/** Lets terminating pods serve until the load balancer has removed them. */
export function useDraining(scope: Construct, pods: NetworkPolicy, cloud: Cloud): Draining {
  const draining = DRAINING[cloud];
  const delayStop = DELAY_STOP.get(pods);
  if (delayStop) {
    delayStop(draining.sleepSeconds);
    Defaults.noteChoice(scope, 'lifecycle.preStopSleep', `${draining.sleepSeconds} s`);
  }
  return draining;
}

/**
 * Makes a rollout wait until an AWS load balancer uses the new pods. Only a label of the namespace turns that on.
 *
 * @see https://kubernetes-sigs.github.io/aws-load-balancer-controller/latest/deploy/pod_readiness_gate/
 */
export function useReadinessGate(scope: Construct): void {
  const isAutoMode = LOAD_BALANCER_CONTROLLER.of(scope) === LoadBalancerController.AWS_AUTO_MODE;
  const label = `${isAutoMode ? 'eks.amazonaws.com' : 'elbv2.k8s.aws'}/pod-readiness-gate-inject`;
  const chart = Chart.of(scope);
  const metadata = namespaceOf(chart)?.metadata;
  if (metadata === undefined) {
    atSynthesis(scope, () => namespaceOf(chart)?.metadata.getLabel(label) ?? warnNow(chart, 'missing-readiness-gate',
      'a rollout can stop the old pods before the load balancer uses the new pods: declare the Namespace before '
      + `the app, or run kubectl label namespace ${chart.namespace ?? 'NAME'} ${label}=enabled`));
  } else if (metadata.getLabel(label) === undefined) {
    metadata.addLabel(label, 'enabled');
    Defaults.noteChoice(scope, `the namespace's label ${label}`, 'enabled');
  }
}

function namespaceOf({ node, namespace }: Chart): ApiObject | undefined {
  return node.root.node.findAll().filter(ApiObject.isApiObject)
    .find(({ kind, name }) => kind === 'Namespace' && name === namespace);
}
