import { kubectl } from '../helpers/cluster';
import { CONTROLLER } from '../helpers/shop';

/** Stops the controller, so that it doesn't revert changes at run time. */
export async function withoutController(): Promise<void> {
  await kubectl(['scale', 'deployment/orders-controller', '--replicas=0']);
  await kubectl(['wait', '--for=delete', 'pod', '-l', CONTROLLER, '--timeout=60s']);
}
