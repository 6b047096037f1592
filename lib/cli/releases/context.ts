import {
  Division, Inventory, SourceChart, chartsOf, isDisposable, isOwnedBy, isSameChart, marksOn,
} from './rules';
import { KubeObject, ObjectSet, idOf, isVersioned } from '../../analysis/objects';
import { ClusterReader, Kubectl, RELATED, Session, resourceOf, withFinishedJobs } from '../cluster';
import { Reading, StatusReader } from '../progress';
import type { Provenance } from './history';
import type { ReleaseOptions } from './options';
import { RecordStore } from './record-store';
import { Definition, PlacedSource, placedIn } from './source';
import { ClusterWriter } from './writer';

/** The cluster at one moment. */
export interface LiveState extends Inventory, Reading {}

/** What a release deploys. */
export interface ReleaseInput {
  readonly definitions: Definition[];
  provenance(): Provenance;
  /** Throws if it must not be deployed. It is called before each plan, when no other deploy is running. */
  check?(context: ReleaseContext, current: LiveState): void;
}

/** The charts of a deploy, and the cluster that they are for. */
export class ReleaseContext {
  public static async open(options: ReleaseOptions, session: Session, input: ReleaseInput): Promise<ReleaseContext> {
    const { cluster, namespace } = session;
    const source = placedIn(cluster, input.definitions, namespace);
    const objects = await withFinishedJobs([...source.files.keys()], cluster);
    const files = new Map([...source.files.values()].map((paths, i) => [objects[i], paths]));
    return new ReleaseContext(options, session, { ...source, files }, input);
  }

  public readonly kubectl: Kubectl;
  public readonly cluster: ClusterReader;
  public readonly writer: ClusterWriter;
  public readonly store: RecordStore;
  public readonly manifests: KubeObject[];
  private division: Division;

  private constructor(
    public readonly options: ReleaseOptions, public readonly session: Session,
    public readonly source: PlacedSource, public readonly input: ReleaseInput,
  ) {
    const { kubectl, cluster } = session;
    [this.kubectl, this.cluster] = [kubectl, cluster];
    this.manifests = [...source.files.keys()];
    this.division = chartsOf(source, []);
    this.writer = new ClusterWriter(session, options.serverSide, options.forceConflicts);
    this.store = new RecordStore(cluster, this.writer, this.namespacesOf([]));
  }

  public get charts(): SourceChart[] {
    return this.division.charts;
  }

  /** Reads the records, and finds those of the source. Returns the run that holds one of their locks, if there is one. */
  public async readRecords(): Promise<string | undefined> {
    const holder = await this.store.read();
    const beside = await this.store.readBeside(this.namespacesOf(this.manifests));
    this.division = chartsOf(this.source, [...this.store.records, ...beside], this.options.takeOver);
    return this.store.include(this.namespacesOf([])) ? this.readRecords() : holder;
  }

  /** Takes objects from the other charts and files that have them. */
  public takeOver(objects: KubeObject[]): void {
    for (const object of objects) {
      this.division.elsewhere.delete(idOf(object));
      this.charts.forEach((chart) => chart.objects.includes(object)
        ? chart.files!.set(idOf(object), this.source.files.get(object)!) : chart.files!.delete(idOf(object)));
    }
  }

  /** Returns the namespaces of the records and of the objects. */
  public namespacesOf(objects: KubeObject[]): string[] {
    return [...new Set([...this.charts.map(({ namespace }) => namespace), ...objects.flatMap(({ metadata }) => metadata.namespace ?? [])])];
  }

  /** Returns a reader for the status of manifests that were just applied, perhaps with their definitions. */
  public async readerOf(declared: KubeObject[], rewritten: string[]): Promise<StatusReader> {
    const { withLogs } = this.options;
    const scope = { declared, rewritten, namespaces: this.namespacesOf(declared), resources: ['ResourceQuota'], withLogs };
    return new StatusReader(this.kubectl, scope, await this.clusterWith(declared));
  }

  /** Reads all objects that the manifests or their records name, those beside them, and the records that may claim them. */
  public async readLive(manifests = this.manifests, rewritten?: string[]): Promise<LiveState> {
    const own = this.charts.map(({ name, namespace }) => this.store.records.find((record) => isSameChart({ name, namespace }, record))
      ?? { name, namespace, entries: [] });
    const named = [...manifests, ...own.flatMap(({ entries }) => entries.map(({ object }) => object))];
    const bindings = named.some(({ kind }) => kind === 'Role') ? ['RoleBinding.rbac.authorization.k8s.io'] : [];
    const resources = ['ControllerRevision.apps', ...RELATED, ...bindings, ...named.map(resourceOf)];
    const scope = { declared: manifests, rewritten, namespaces: this.namespacesOf(named), resources, withLogs: false };
    const reading = await new StatusReader(this.kubectl, scope, await this.clusterWith(manifests)).read();
    const { unread } = reading.snapshot;
    const unlisted = named.filter((object) => unread.some((type) => idOf(object).startsWith(`${type}/`)));
    const objects = [...reading.snapshot.live, ...await this.cluster.find(unlisted)];
    const [recorded, declared] = [new ObjectSet(named), new ObjectSet(manifests)];
    const removed = objects.filter((object) => recorded.get(idOf(object)) && !declared.get(idOf(object)));
    objects.push(...await this.secretsOf(removed.filter((object) => isDisposable(object) && !isVersioned(object))));
    const live = new ObjectSet([...new Map(objects.map((object) => [idOf(object), object])).values()]);
    const marked = named.flatMap((object) => live.get(idOf(object)) ?? []).flatMap(marksOn).map(([, namespace]) => namespace);
    const beside = await this.store.readBeside([...scope.namespaces, ...marked]);
    const others = [...this.store.records.filter((record) => !own.includes(record)), ...beside];
    return { ...reading, manifests, own, others, unread, live, elsewhere: this.division.elsewhere };
  }

  /** Returns the Secrets that objects own, if the user may list them. Tokens and certificates can be issued again. */
  private async secretsOf(owners: KubeObject[]): Promise<KubeObject[]> {
    const lists = await Promise.all([...new Set(owners.flatMap(({ metadata }) => metadata.namespace ?? []))]
      .map((namespace) => this.cluster.listPermitted(['Secret'], { namespace, fieldSelector: 'type=Opaque' })));
    return lists.flatMap(({ objects }) => objects).filter((secret) => owners.some((owner) => isOwnedBy(secret, owner)));
  }

  private async clusterWith(objects: KubeObject[]): Promise<ClusterReader> {
    return objects.every((object) => this.cluster.serves(resourceOf(object))) ? this.cluster : ClusterReader.open(this.kubectl);
  }
}
