import type { KubeObject } from '../../../analysis/objects';
import { ClusterReader, namespaceCalled, resourceOf } from '../../cluster';
import { Instance, partOf } from '../../databases';
import { KubectlCall, Waiting } from '../../system';
import { InputError } from '../../terminal';
import { issuedSecrets } from './certificate';

/** The label of a namespace that the command has created. */
const OWNED = 'cdk8s-patterns/prove';
/** A ConfigMap that keeps two runs from using the same existing namespace. */
const LOCK = 'prove-lock';
/** The objects that Kubernetes or an administrator adds to every namespace. */
const DEFAULT_OBJECTS = /^(serviceaccount\/default|configmap\/(kube-root-ca\.crt|istio-ca-root-cert)|(resourcequota|limitrange)\/.*)$/;
/** Records about objects, which expire by themselves. */
const RECORDS = /^Event(\.events\.k8s\.io)?$|\.metrics\.k8s\.io$/;
const DELETION_SECONDS = 300;
const PROVISIONING_SECONDS = 60;
const NAMED_OBJECTS = 5;

/** The namespace of a run, and the PersistentVolumes that are provisioned for it. */
export class Sandbox {
  private state: 'untouched' | 'created' | 'borrowed' = 'untouched';
  private previousVolumes = new Set<string | undefined>();
  private readonly waiting = new Waiting(2000);

  /** `objects`: everything that the run creates. */
  public constructor(
    private readonly kubectl: KubectlCall,
    private readonly cluster: ClusterReader,
    private readonly namespace: string,
    private readonly instance: Instance,
    private readonly objects: KubeObject[],
  ) {}

  /** Creates the namespace, or locks an existing one. Changes nothing if it isn't empty, or if its volumes couldn't be deleted. */
  public async open(): Promise<void> {
    const { cluster, namespace: name } = this;
    const exists = (await cluster.find([namespaceCalled(name)])).length > 0;
    const content = exists ? await this.content() : [];
    if (content.length > 0) {
      throw new InputError(`the namespace '${name}' isn't empty, it has ${abridged(content)}: name a new one, or leave --namespace out`);
    }
    await this.checkStorageClass();
    this.previousVolumes = new Set((await this.volumes()).map(({ metadata }) => metadata.uid));
    const metadata = { name: exists ? LOCK : name, labels: { [OWNED]: 'true' } };
    await this.create([{ apiVersion: 'v1', kind: exists ? 'ConfigMap' : 'Namespace', metadata }]);
    this.state = exists ? 'borrowed' : 'created';
  }

  /** Unlike an apply, this never changes an existing object. */
  public async create(items: KubeObject[]): Promise<void> {
    await this.kubectl(['create', '--filename=-'], { input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) });
  }

  /** Deletes everything that the run has created. Each step is tried regardless of the others. Returns what remains. */
  public async close(): Promise<string[]> {
    if (this.state === 'untouched') {
      return [];
    }
    await this.awaitProvisioning();
    const selector = `--selector=app.kubernetes.io/instance=${this.instance.name}`;
    const steps: [string, () => Promise<string[]>][] = [
      // first, because they would wait minutes for a switchover, and recreate ConfigMaps and Secrets
      [`the pods in the namespace ${this.namespace}`, () => this.remove('deployments,statefulsets,jobs,pods', selector, '--grace-period=1')],
      [`the objects in the namespace ${this.namespace}`, () => this.deleteObjects(selector)],
      [`the PersistentVolumes of the namespace ${this.namespace}`, () => this.deleteVolumes()],
    ];
    const problems: string[] = [];
    for (const [what, step] of steps) {
      await this.waiting.until(`the deletion of ${what}`, DELETION_SECONDS, async () => {
        const remaining = await step();
        if (remaining.length > 0) {
          throw new Error(`delete ${abridged(remaining)}`);
        }
        return true;
      }).catch((error) => problems.push(error.message));
    }
    return problems;
  }

  private async content(): Promise<string[]> {
    const objects = await this.cluster.list(this.cluster.namespaced.filter((resource) => !RECORDS.test(resource)), this.namespace);
    return objects.map((object) => `${resourceOf(object).toLowerCase()}/${object.metadata.name}`).filter((name) => !DEFAULT_OBJECTS.test(name));
  }

  private async checkStorageClass(): Promise<void> {
    const [claim] = partOf(this.instance, 'StatefulSet').spec.volumeClaimTemplates ?? [];
    if (claim === undefined) {
      return;
    }
    const wanted = claim.spec.storageClassName;
    const all = await this.list('StorageClass.storage.k8s.io');
    // existing volumes belong to the user, and would keep the data of the test
    const classes = all.filter(({ provisioner }) => provisioner !== 'kubernetes.io/no-provisioner');
    const found = classes.find(({ metadata }) => metadata.name === (wanted ?? defaultClass(all)));
    if (found === undefined) {
      throw new InputError(`the cluster has no ${wanted === undefined ? 'default StorageClass' : `StorageClass '${wanted}'`} that provisions volumes: `
        + `set --storage-class to one of ${classes.map(({ metadata }) => metadata.name).join(', ') || 'a class that you create'}`);
    }
    const available = (await this.list('PersistentVolume')).find(({ spec }) =>
      spec.storageClassName === found.metadata.name && (!spec.claimRef || (spec.claimRef.namespace === this.namespace && !spec.claimRef.uid)));
    if (available !== undefined) {
      throw new InputError(`a claim could bind the existing PersistentVolume ${available.metadata.name}, and delete its data: set --storage-class to another class than '${found.metadata.name}'`);
    }
    if (found.reclaimPolicy === 'Retain') {
      await this.kubectl(['auth', 'can-i', 'patch', 'persistentvolumes', '--all-namespaces']).catch(() => {
        throw new InputError(`the StorageClass '${found.metadata.name}' retains its volumes, and you may not patch PersistentVolumes to delete them: set --storage-class to another class`);
      });
    }
  }

  /** A volume that is being provisioned would appear after the clean-up. One that takes longer has probably failed. */
  private async awaitProvisioning(): Promise<void> {
    const isProvisioning = ({ metadata, status }: KubeObject) => status.phase === 'Pending' && metadata.annotations?.['volume.kubernetes.io/storage-provisioner'];
    const claims = (): Promise<KubeObject[]> => this.list('PersistentVolumeClaim');
    await this.waiting.until('new volumes', PROVISIONING_SECONDS, async () => !(await claims()).some(isProvisioning)).catch(() => {});
  }

  /** Starts the deletion of objects, and returns those that still existed. */
  private async remove(...args: string[]): Promise<string[]> {
    const output = await this.kubectl(['delete', ...args, '--ignore-not-found', '--wait=false', '--output=name']);
    // without a match, kubectl prints a sentence
    return lines(output).filter((line) => /^\S+\/\S+$/.test(line));
  }

  private async deleteObjects(selector: string): Promise<string[]> {
    if (this.state === 'created') {
      return this.remove('namespace', this.namespace);
    }
    const generated = [`configmap/${this.instance.name}-founded`, ...issuedSecrets(this.objects).map((name) => `secret/${name}`)];
    return [
      ...await this.remove('persistentvolumeclaims,configmaps,services', selector),
      ...await this.remove(...this.objects.map(({ kind, metadata }) => `${kind}/${metadata.name}`), ...generated, `configmap/${LOCK}`),
    ];
  }

  /** Makes the provisioner delete the disks, also those of claims that a scenario has deleted. Returns the volumes that still exist. */
  private async deleteVolumes(): Promise<string[]> {
    const claim = new RegExp(`^data-${this.instance.name}-\\d+$`);
    const own = (await this.volumes()).filter(({ metadata, spec }) => !this.previousVolumes.has(metadata.uid) && claim.test(spec.claimRef.name));
    for (const { metadata, spec } of own) {
      if (spec.persistentVolumeReclaimPolicy !== 'Delete' && metadata.annotations?.['pv.kubernetes.io/provisioned-by']) {
        await this.kubectl(['patch', 'persistentvolume', metadata.name, '--patch={"spec":{"persistentVolumeReclaimPolicy":"Delete"}}']);
      }
    }
    return own.map(({ metadata }) => `persistentvolume/${metadata.name}`);
  }

  private async volumes(): Promise<KubeObject[]> {
    return (await this.list('PersistentVolume')).filter(({ spec }) => spec.claimRef?.namespace === this.namespace);
  }

  private list(resource: string): Promise<KubeObject[]> {
    return this.cluster.list([resource], this.namespace);
  }
}

/** Of several default classes, Kubernetes uses the newest, and then the first by name, which is the order of the list. */
function defaultClass(classes: KubeObject[]): string | undefined {
  return classes.map(({ metadata }) => metadata)
    .filter(({ annotations }) => ['storageclass', 'storageclass.beta'].some((prefix) => annotations?.[`${prefix}.kubernetes.io/is-default-class`] === 'true'))
    .sort((a, b) => Date.parse(b.creationTimestamp!) - Date.parse(a.creationTimestamp!))[0]?.name;
}

function lines(text: string): string[] {
  return text.split(/\r?\n/).filter((line) => line !== '');
}

function abridged(names: string[]): string {
  return `${names.slice(0, NAMED_OBJECTS).join(', ')}${names.length > NAMED_OBJECTS ? ` and ${names.length - NAMED_OBJECTS} more` : ''}`;
}
