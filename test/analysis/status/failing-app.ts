// Real manifests with made-up pods, so that any log can meet any props.
import { Chart, Size } from 'cdk8s';
import { Health, MessageBroker, Rollout, StatelessWebApp, Volume } from '../../../lib';
import { Diagnosis, statusOf } from '../../../lib/cli/progress/diagnosis';
import { aLenientChart, aDatabase, aKeyValueStore, aWebApp, mysql, rabbitmq, warningsOf } from '../../given';

const NOW = Date.parse('2026-01-01T12:00:00Z');
export const ago = (seconds: number) => new Date(NOW - seconds * 1000).toISOString();

const storage = { size: Size.gibibytes(10) };

type Connect = (app: StatelessWebApp, chart: Chart) => unknown;
export const toPostgres = (env = {}, props = {}): Connect => (app, chart) =>
  app.connectTo(aDatabase(chart, props), { env });
export const toMysql = (env = {}, props = {}): Connect => toPostgres(env, { engine: mysql(), ...props });
export const toValkey = (env = {}, props = {}): Connect => (app, chart) =>
  app.connectTo(aKeyValueStore(chart, props), { env });
export const toRabbitmq = (env = {}): Connect => (app, chart) =>
  app.connectTo(new MessageBroker(chart, 'events', { engine: rabbitmq(), storage }), { env });
export const claimAt = (path: string) =>
  ({ volumes: { [path]: Volume.existingClaim('data') }, rollout: Rollout.recreate() });

/** Returns the objects of a cluster in which the app `app` and its servers are ready. */
export function running(props: object = {}, connect?: Connect): any[] {
  const chart = aLenientChart();
  const app = aWebApp(chart, { replicas: 1, health: Health.single('/'), ...props }, 'app');
  connect?.(app, chart);
  let objects: any[] = [];
  warningsOf(() => objects = chart.toJson()
    .filter(({ kind, metadata }) => kind !== 'Job' && !/-programs-/.test(metadata.name)));
  objects.filter(({ kind }) => kind === 'Service').forEach(({ spec }, i) => spec.clusterIP ??= `10.96.1.${i + 1}`);
  return objects.flatMap((object) => object.spec?.template ? [object, ...childrenOf(object)] : [object]);
}

function childrenOf(workload: any): any[] {
  const { kind, metadata, spec } = workload;
  const { name, namespace } = metadata;
  Object.assign(metadata, { uid: name, annotations: {} });
  spec.replicas = 1;
  workload.status = { replicas: 1, updatedReplicas: 1, availableReplicas: 1 };
  const child = (uid: string, owner: string) =>
    ({ name: uid, uid, namespace, ownerReferences: [{ uid: owner }], creationTimestamp: ago(1000) });
  const labels = { ...spec.template.metadata.labels, role: 'primary' };
  const state = { running: { startedAt: ago(100) } };
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { ...child(`${name}-0`, kind === 'Deployment' ? `${name}-set` : name), labels },
    spec: { ...spec.template.spec, nodeName: 'node', restartPolicy: 'Always' },
    status: {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: ago(900) }],
      containerStatuses: [{ name: spec.template.spec.containers[0].name, ready: true, started: true, state }],
    },
  };
  return [pod, { apiVersion: 'apps/v1', kind: 'ReplicaSet', metadata: child(`${name}-set`, name), spec }];
}

/** Returns the first diagnosis of a construct. `logs`: those of the app's pod, such as `app/current`. */
export function diagnosisOf(live: any[], logs: { [key: string]: string } = {}, name = 'app'): Diagnosis {
  const ofPod = Object.fromEntries(Object.entries(logs).map(([key, log]) => [`shop/app-0/${key}`, log]));
  return statusOf({ now: NOW, namespaces: ['shop'], names: [name], live, unread: ['Secret'], logs: ofPod })
    .constructs[0].diagnoses[0];
}

/** Returns the objects with a container of a pod that isn't ready. */
export function unready(live: any[], container: object, pod = 'app-0'): any[] {
  const conditions = [{ type: 'Ready', status: 'False', lastTransitionTime: ago(800) }];
  const changed = ({ containerStatuses: [first], ...status }: any) =>
    ({ ...status, conditions, containerStatuses: [{ ...first, ready: false, ...container }] });
  return live.map((one) => one.metadata.uid === pod ? { ...one, status: changed(one.status) } : one);
}

const terminated = { exitCode: 1, startedAt: ago(9), finishedAt: ago(8) };
export const CRASH = { restartCount: 3, state: { waiting: {} }, lastState: { terminated } };

export const crashed = (live: any[], log: string) => diagnosisOf(unready(live, CRASH), { 'app/previous': log });

/** By default, the start has used up its time. */
export function probed(live: any[], result: string, log: string, seconds = 400): Diagnosis {
  const event = {
    apiVersion: 'v1', kind: 'Event', metadata: { name: 'probe' }, involvedObject: { uid: 'app-0', fieldPath: '{app}' },
    reason: 'Unhealthy', message: `Readiness probe failed: ${result}`, firstTimestamp: ago(99),
  };
  return diagnosisOf([...unready(live, { state: { running: { startedAt: ago(seconds) } } }), event],
    { 'app/current': log });
}
