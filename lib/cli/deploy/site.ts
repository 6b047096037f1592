import { Inventory, SourceChart, chartsOf, isSameChart } from '../../analysis/deploy';
import type { KubeObject } from '../../analysis/objects';
import { ObjectSet, idOf } from '../../analysis/updates';
import type { Invocation } from '../command';
import { ClusterReader, resourceOf } from '../input/cluster';
import { Kubectl } from '../kubectl';
import { Reading, StatusReader } from '../status/reader';
import { RecordStore } from './record-store';
import { placedIn, readSource } from './source';
import { ClusterWriter } from './writer';

/** The cluster at one moment. */
export interface Survey extends Inventory, Reading {}

/** The charts of a deploy, and the cluster that they are for. */
export class Site {
  /** Reads the source, and connects to the cluster. */
  public static async open(invocation: Invocation): Promise<Site> {
    const source = readSource(invocation);
    const kubectl = new Kubectl(invocation.options, invocation.warn);
    const namespace = await kubectl.pin();
    return new Site(invocation, kubectl, await ClusterReader.open(kubectl), source, namespace);
  }

  public readonly writer: ClusterWriter;
  public readonly store: RecordStore;
  public readonly charts: SourceChart[];
  public readonly manifests: KubeObject[];

  private constructor(
    private readonly invocation: Invocation, public readonly kubectl: Kubectl, public readonly cluster: ClusterReader,
    source: Map<KubeObject, string>, namespace: string,
  ) {
    const { options } = invocation;
    const files = placedIn(this.cluster, source, options.namespace ?? namespace);
    this.manifests = [...files.keys()];
    this.charts = chartsOf(files, options.namespace ?? namespace);
    this.writer = new ClusterWriter(this.kubectl, options['server-side']);
    this.store = new RecordStore(this.writer, this.namespacesOf([]).sort());
  }

  /** Returns the namespaces of the records and of the objects. */
  public namespacesOf(objects: KubeObject[]): string[] {
    return [...new Set([...this.charts.map(({ namespace }) => namespace), ...objects.flatMap(({ metadata }) => metadata.namespace ?? [])])];
  }

  /** Returns a reader for the status of manifests that were just applied, perhaps with their definitions. */
  public async readerOf(declared: KubeObject[], rewritten: string[]): Promise<StatusReader> {
    const scope = { declared, rewritten, namespaces: this.namespacesOf(declared), withLogs: !this.invocation.options['no-logs'] };
    return new StatusReader(this.kubectl, scope, await this.clusterWith(declared));
  }

  /** Reads all objects that the manifests or their records name, and the pods beside them. */
  public async survey(manifests = this.manifests): Promise<Survey> {
    const own = this.store.records.filter((record) => this.charts.some((chart) => isSameChart(chart, record)));
    const others = this.store.records.filter((record) => !own.includes(record));
    const named = [...manifests, ...own.flatMap(({ entries }) => entries.map(({ object }) => object))];
    const resources = ['ControllerRevision.apps', ...named.map(resourceOf)];
    const scope = { declared: manifests, namespaces: this.namespacesOf(named), resources, withLogs: false };
    const reading = await new StatusReader(this.kubectl, scope, await this.clusterWith(manifests)).read();
    const { live, unread } = reading.snapshot;
    const unlisted = named.filter((object) => unread.some((type) => idOf(object).startsWith(`${type}/`)));
    const objects = [...live, ...await this.writer.send(['get', '--ignore-not-found'], unlisted)];
    const distinct = new Map(objects.map((object) => [idOf(object), object]));
    return { ...reading, manifests, own, others, unread, live: new ObjectSet([...distinct.values()]) };
  }

  private async clusterWith(objects: KubeObject[]): Promise<ClusterReader> {
    return objects.every((object) => this.cluster.serves(resourceOf(object))) ? this.cluster : ClusterReader.open(this.kubectl);
  }
}
