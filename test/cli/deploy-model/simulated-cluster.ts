import { isDeepStrictEqual } from 'util';
import { KubeObject, idOf } from '../../../lib/analysis/objects';
import { LAST_APPLIED } from '../../../lib/analysis/updates';
import { RUN } from '../../../lib/cli/stores/listing-pod';
import type { CommandResult } from '../../../lib/cli/system/process';
import { Start, observed, withReports } from './controllers';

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
  'poddisruptionbudgets policy/v1 true PodDisruptionBudget', 'storageclasses storage.k8s.io/v1 false StorageClass',
];
const CONFIG = { contexts: [{ name: 'simulated', context: {} }], clusters: [{ cluster: { server: 'none' } }] };

/** kubectl and its cluster, in which a rollout replaces all pods at once. */
export class SimulatedCluster {
  public readonly objects = new Map<string, KubeObject>();
  /** That of each container. */
  public log = 'starting with password=hunter2\n';
  /** What distinguishes its namespaces from those of another cluster. */
  public identity = 'a cluster';
  /** The namespaces that the account may not read. */
  public hidden: string[] = [];
  private readonly resources = [...RESOURCES];
  private readonly starts = new Map<string, Start>();
  private writes = 0;

  constructor(private readonly now: () => number) {}

  /** Adds the kinds of these objects. */
  public serve(objects: KubeObject[]): void {
    for (const { apiVersion, kind } of objects) {
      if (!this.resources.some((line) => line.endsWith(` ${kind}`))) {
        this.resources.push(`${kind.toLowerCase()}s ${apiVersion} ${!/^Cluster.|Class$/.test(kind)} ${kind}`);
      }
    }
  }

  /** Adds an object as another cluster has stored it, with its UID. */
  public restore(object: KubeObject): void {
    const { uid, resourceVersion } = object.metadata;
    this.writes = Math.max(this.writes, Number(resourceVersion));
    this.starts.set(uid, { revision: resourceVersion, at: this.now() });
    this.objects.set(idOf(object), object);
  }

  public kubectl(args: string[], input = ''): CommandResult {
    const [verb, ...words] = args.filter((word) => !word.startsWith('-'));
    const given: KubeObject[] = input.split('\n').filter(Boolean).map((line) => JSON.parse(line))
      .flatMap((one) => one.items ?? one);
    const result = (output: unknown) =>
      ({ code: 0, stderr: '', stdout: typeof output === 'string' ? output : JSON.stringify(output) });
    const isDry = args.includes('--dry-run=server');
    const ofReader = this.readerOfBackups(verb, args, given);
    if (ofReader !== undefined) return result(ofReader);
    switch (verb) {
      case 'config':
        return result(CONFIG);
      case 'api-resources':
        return result(this.resources.join('\n'));
      case 'auth':
        return result(words[0] === 'can-i' ? 'yes' : 'alice');
      case 'logs':
        return result(this.log);
      case 'get': {
        if (given[0]?.metadata.name === 'kube-system') {
          return result({ items: given.flatMap(({ metadata }) => this.namespace(metadata.name)) });
        }
        const flag = args.find((word) => word.startsWith('--namespace='))!;
        const items = words.length > 0 ? this.list(words[0], flag)
          : given.flatMap((one) => one.kind === 'Namespace' ? one : this.objects.get(idOf(one)) ?? []);
        return result({ items });
      }
      case 'apply':
        return result({ items: given.map((one) => this.apply(one, isDry)) });
      case 'create':
      case 'replace':
        return this.objects.get(idOf(given[0]))?.metadata.resourceVersion === given[0].metadata.resourceVersion
          ? result(this.write(given[0], false)) : { code: 1, stdout: '', stderr: 'Error from server (Conflict)' };
      case 'label':
        given.forEach((one) => this.label(this.objects.get(idOf(one))!, words));
        return result('');
      case 'patch': {
        const object = this.named(words[0].replace('.apps', ''), args)!;
        const { annotations } = JSON.parse(args.at(-1)!.replace('--patch=', '')).spec.template.metadata;
        const template = { ...object.spec.template, metadata: { ...object.spec.template.metadata, annotations } };
        return result(this.write({ ...object, spec: { ...object.spec, template } }, false));
      }
      case 'delete':
        given.push(...words[0] === 'secret' ? [this.named(`Secret/${words[1]}`, args)!] : []);
        given.filter(() => !isDry).forEach((one) => this.objects.delete(idOf(one)));
        return result('');
      default:
        throw new Error(`the model has no kubectl ${verb}`);
    }
  }

  /** The temporary pod that looks for backups of Secrets finds none. */
  private readerOfBackups(verb: string, args: string[], [first]: KubeObject[]): object | undefined {
    if (verb === 'get') {
      const status = { containerStatuses: [{ name: 'list', state: { running: {} } }] };
      return first?.kind === 'Pod' && first.metadata.name.includes('-read-') ? { ...first, status } : undefined;
    }
    return verb === 'exec' || JSON.stringify([args, first?.metadata.labels]).includes(RUN) ? {} : undefined;
  }

  private named(reference: string, args: string[]): KubeObject | undefined {
    const namespace = args.find((word) => word.startsWith('--namespace='))!.split('=')[1];
    return this.objects.get(reference.replace('/', `/${namespace}/`));
  }

  /** A namespace exists while it has an object. */
  private namespace(name: string): KubeObject[] {
    const exists = name === 'kube-system'
      || [...this.objects.values()].some(({ metadata }) => metadata.namespace === name);
    const uid = `${name} of ${this.identity}`;
    return exists && !this.hidden.includes(name)
      ? [{ apiVersion: 'v1', kind: 'Namespace', metadata: { name, uid } }] : [];
  }

  private apply(manifest: KubeObject, isDry: boolean): KubeObject {
    const labels = { ...this.objects.get(idOf(manifest))?.metadata.labels, ...manifest.metadata.labels };
    const annotations = { ...manifest.metadata.annotations, [LAST_APPLIED]: JSON.stringify(manifest) };
    return this.write({ ...manifest, metadata: { ...manifest.metadata, labels, annotations } }, isDry);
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
    if (isDry) return written;
    if (!isDeepStrictEqual(this.objects.get(idOf(object))?.spec?.template, object.spec?.template)) {
      this.starts.set(uid, { revision: resourceVersion, at: this.now() });
    }
    this.objects.set(idOf(object), written);
    return written;
  }

  private list(kinds: string, flag: string): KubeObject[] {
    const [, namespace] = flag.split('=');
    const jobs = [...this.objects.values()].filter(({ kind }) => kind === 'Job');
    return [...this.objects.values()]
      .filter(({ kind }) => (kind === 'Secret') === (kinds === 'Secret'))
      .filter(({ metadata }) => (metadata.namespace ?? namespace) === namespace)
      .map((object) => withReports(object, [...this.objects.values()]))
      .flatMap((object) => observed(object, this.starts.get(object.metadata.uid)!, jobs));
  }
}
