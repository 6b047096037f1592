import type { KubeObject } from '../../../lib/analysis/objects';
import { LAST_APPLIED, idOf } from '../../../lib/analysis/updates';
import type { CommandResult } from '../../../lib/cli/process';
import { IMAGES, containerOf, contentOf, isBroken } from './items';

const RESOURCES = [
  'namespaces v1 false Namespace', 'pods v1 true Pod', 'events v1 true Event', 'secrets v1 true Secret',
  'configmaps v1 true ConfigMap', 'persistentvolumeclaims v1 true PersistentVolumeClaim',
  'deployments apps/v1 true Deployment', 'replicasets apps/v1 true ReplicaSet', 'jobs batch/v1 true Job',
  'statefulsets apps/v1 true StatefulSet', 'services v1 true Service', 'cronjobs batch/v1 true CronJob',
  'networkpolicies networking.k8s.io/v1 true NetworkPolicy', 'serviceaccounts v1 true ServiceAccount',
  'roles rbac.authorization.k8s.io/v1 true Role', 'rolebindings rbac.authorization.k8s.io/v1 true RoleBinding',
  'issuers cert-manager.io/v1 true Issuer', 'certificates cert-manager.io/v1 true Certificate',
  'resourcequotas v1 true ResourceQuota', 'limitranges v1 true LimitRange',
  'apiservices apiregistration.k8s.io/v1 false APIService',
  'validatingwebhookconfigurations admissionregistration.k8s.io/v1 false ValidatingWebhookConfiguration',
].join('\n');
const CONFIG = { contexts: [{ name: 'simulated', context: {} }], clusters: [{ cluster: { server: 'none' } }] };
const REVISION = { 'deployment.kubernetes.io/revision': '1' };
const RETRY_MS = 2000;

/** kubectl and its cluster, in which each rollout ends at once. */
export class SimulatedCluster {
  public readonly objects = new Map<string, KubeObject>();
  private writes = 0;

  public kubectl(args: string[], input = ''): CommandResult {
    const [verb, ...words] = args.filter((word) => !word.startsWith('-'));
    const given: KubeObject[] = input.split('\n').filter(Boolean).map((line) => JSON.parse(line));
    const result = (output: unknown) =>
      ({ code: 0, stderr: '', stdout: typeof output === 'string' ? output : JSON.stringify(output) });
    const isDry = args.includes('--dry-run=server');
    switch (verb) {
      case 'config':
        return result(CONFIG);
      case 'api-resources':
        return result(RESOURCES);
      case 'logs':
        return result('');
      case 'get':
        return result(words.length > 0 ? this.list(words[0], args.find((word) => word.startsWith('--namespace='))!)
          : { items: given.flatMap((one) => one.kind === 'Namespace' ? one : this.objects.get(idOf(one)) ?? []) });
      case 'apply':
        return result({ items: given.map((one) => this.apply(one, isDry)) });
      case 'create':
      case 'replace':
        return this.objects.get(idOf(given[0]))?.metadata.resourceVersion === given[0].metadata.resourceVersion
          ? result(this.write(given[0], false)) : { code: 1, stdout: '', stderr: 'Error from server (Conflict)' };
      case 'label':
        given.forEach((one) => this.label(this.objects.get(idOf(one))!, words));
        return result('');
      case 'delete':
        given.filter(() => !isDry).forEach((one) => this.objects.delete(idOf(one)));
        return result('');
      default:
        throw new Error(`the model has no kubectl ${verb}`);
    }
  }

  private apply(manifest: KubeObject, isDry: boolean): KubeObject {
    const labels = { ...this.objects.get(idOf(manifest))?.metadata.labels, ...manifest.metadata.labels };
    const annotations = { [LAST_APPLIED]: JSON.stringify(manifest), ...containerOf(manifest) && REVISION };
    const status = containerOf(manifest)
      && { observedGeneration: 1, replicas: 1, updatedReplicas: 1, availableReplicas: Number(!isBroken(manifest)) };
    return this.write({ ...manifest, metadata: { ...manifest.metadata, labels, annotations }, status }, isDry);
  }

  private label(object: KubeObject, changes: string[]): void {
    const changed = Object.fromEntries(changes.map((change) => change.replace(/-$/, '').split('=')));
    const labels = { ...object.metadata.labels, ...changed };
    this.write({ ...object, metadata: { ...object.metadata, labels } }, false);
  }

  private write(object: KubeObject, isDry: boolean): KubeObject {
    const resourceVersion = `${this.writes += 1}`;
    const { uid = resourceVersion, deletionTimestamp } = this.objects.get(idOf(object))?.metadata ?? {};
    const metadata = { ...object.metadata, uid, deletionTimestamp, resourceVersion, generation: 1 };
    const written = { ...object, metadata };
    if (!isDry) this.objects.set(idOf(object), written);
    return written;
  }

  private list(kinds: string, flag: string): KubeObject[] {
    const [, namespace] = flag.split('=');
    return [...this.objects.values()]
      .filter(({ kind }) => (kind === 'Secret') === (kinds === 'Secret'))
      .filter(({ metadata }) => (metadata.namespace ?? namespace) === namespace)
      .flatMap((object) => object.kind === 'Job' ? ended(object)
        : [object, ...object.kind === 'Deployment' ? childrenOf(object) : []]);
  }
}

/** Returns a Job with its result, or only its last event if it has no time to live. */
function ended(job: KubeObject): KubeObject {
  const { name, namespace, uid } = job.metadata;
  const [count, type, reason] = isBroken(job)
    ? ['failed', 'Failed', 'BackoffLimitExceeded'] : ['succeeded', 'Complete', 'Completed'];
  const event = { metadata: { name, namespace, uid: `of ${uid}` }, involvedObject: { uid }, reason, message: reason };
  return job.spec.ttlSecondsAfterFinished === 0 ? { apiVersion: 'v1', kind: 'Event', ...event }
    : { ...job, status: { [count]: 1, conditions: [{ type, status: 'True' }] } };
}

function childrenOf(deployment: KubeObject): KubeObject[] {
  const { name, namespace, uid } = deployment.metadata;
  const [set, pod] = ['set', 'pod'].map((kind) => `${kind} ${uid} ${contentOf(deployment)}`);
  const attempts = Math.floor(Date.now() / RETRY_MS);
  const isMissing = !IMAGES.includes(containerOf(deployment).image);
  const ready = !isBroken(deployment);
  const message = isMissing ? 'Container image "app" is not present' : 'exec: executable file not found';
  const container = ready ? { state: { running: {} }, started: true }
    : isMissing ? { state: { waiting: { reason: 'ErrImageNeverPull', message } } }
      : { state: { terminated: { reason: 'StartError', exitCode: 128, message } }, restartCount: attempts };
  const status = {
    phase: 'Running',
    conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }],
    containerStatuses: [{ name: 'app', ready, restartCount: 0, ...container }],
  };
  const ofSet = { name, namespace, uid: set, annotations: REVISION, ownerReferences: [{ uid, kind: 'Deployment' }] };
  const ofPod = { name, namespace, uid: pod, ownerReferences: [{ uid: set, kind: 'ReplicaSet' }] };
  const event = { metadata: { name, namespace, uid: `event ${pod}` }, involvedObject: { uid: pod }, message };
  return [
    { apiVersion: 'apps/v1', kind: 'ReplicaSet', metadata: ofSet, spec: deployment.spec, status: {} },
    { apiVersion: 'v1', kind: 'Pod', metadata: ofPod, spec: deployment.spec.template.spec, status },
    ...isMissing ? [{ apiVersion: 'v1', kind: 'Event', ...event, count: attempts }] : [],
  ];
}
