import { NAMESPACE, OUTSIDE, apply, get } from './cluster';
import { LABELS, engine } from './engine';
import { LOAD_LABELS, CLIENT, IDLE, PodOptions, startPod } from './load';

const { account, driver, image, port } = engine.clients;

/** Options of a pod that connects to the members as a client: image, labels and credentials. */
export const asClient = ({ env, ...options }: PodOptions = {}): PodOptions =>
  ({ image, labels: LOAD_LABELS, credentials: account, ...options, env: { DRIVER: driver, ...env } });

/** Starts the client pod of the tests. It needs the credentials that the app generates. */
export const startClient = (): Promise<void> => startPod(CLIENT, IDLE, asClient());

export const OUTSIDE_POLICY = 'e2e-load';

/** Allows load from another namespace, for faults that affect all pods of the app's namespace: copies the credentials and adds a NetworkPolicy. */
export async function allowFromOutside(): Promise<void> {
  const { data, type } = await get(`secret/${account}`) as any;
  await apply(JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name: account, namespace: OUTSIDE }, data, type }), '-n', OUTSIDE);
  const from = [{
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': OUTSIDE } }, podSelector: { matchLabels: LOAD_LABELS },
  }];
  await apply(JSON.stringify({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: OUTSIDE_POLICY, namespace: NAMESPACE },
    spec: { podSelector: { matchLabels: LABELS }, policyTypes: ['Ingress'], ingress: [{ from, ports: [{ port }] }] },
  }));
}
