import { App, Chart } from 'cdk8s';
import { Aftermath, ChartRecord, Inventory, recordAfter, recordApplied, recordBefore } from '../../../lib/cli/releases/rules';
import { KubeObject, ObjectSet, idOf, inNamespace } from '../../../lib/analysis/objects';
import { LAST_APPLIED } from '../../../lib/analysis/updates';
import { aLenientChart, warningsOf, withoutDigest } from '../../given';

export type Build = (chart: Chart) => unknown;

export const NOTHING = new ObjectSet([]);
export const COMPLETE = { succeeded: 1, conditions: [{ type: 'Complete', status: 'True' }] };

/** The manifests of a chart. */
export function manifestsOf(build: Build, id = 'shop'): KubeObject[] {
  const chart = aLenientChart(id, new App());
  let objects: KubeObject[] = [];
  warningsOf(() => {
    build(chart);
    objects = chart.toJson().map((object) => inNamespace(object, 'shop'));
  });
  return objects;
}

/** The cluster after an apply of each list of manifests, in which all Jobs have succeeded. */
export function clusterAfter(...applies: KubeObject[][]): ObjectSet {
  const objects = applies.flat().map((manifest): KubeObject => {
    const annotations = { ...manifest.metadata.annotations, [LAST_APPLIED]: JSON.stringify(manifest) };
    const metadata = { ...manifest.metadata, annotations, uid: idOf(manifest) };
    return JSON.parse(JSON.stringify({ ...manifest, metadata, status: manifest.kind === 'Job' ? COMPLETE : {} }));
  });
  return new ObjectSet([...new Map(objects.map((object) => [idOf(object), object])).values()]);
}

/** The record of a successful first deploy. */
export function recordOf(manifests: KubeObject[], name = 'shop'): ChartRecord {
  const chart = { name, namespace: 'shop', objects: manifests };
  const record = recordAfter(chart, { ...chart, entries: [] }, clusterAfter(manifests), NOTHING);
  return JSON.parse(JSON.stringify(record));
}

/** The state after a successful deploy, and the applies of further deploys. */
export function deployed(...builds: Build[]): Aftermath {
  const versions = builds.map((build) => manifestsOf(build));
  const common = { manifests: versions.at(-1)!, others: [], elsewhere: new Map(), unread: [] };
  let now: Inventory = { ...common, own: [recordOf(versions[0])], live: clusterAfter(versions[0]) };
  let before = now;
  for (let i = 1; i < versions.length; i += 1) {
    const [[record], live] = [now.own, clusterAfter(...versions.slice(0, i + 1))];
    before = now;
    now = { ...common, live, own: [recordApplied(recordBefore({ ...record, objects: versions[i] }, record, before.live, live), live)] };
  }
  return { ...now, before, applied: clusterAfter(now.manifests), constructs: [], failed: new Set() };
}

/** Adds objects to the cluster. */
export function beside(inventory: Aftermath, ...objects: KubeObject[]): Aftermath {
  return { ...inventory, live: new ObjectSet([...inventory.live.all, ...objects]) };
}

/** A pod of a workload, with the states of some containers. */
export function podOf(owner: KubeObject, states: { [container: string]: object } = {}): KubeObject {
  const { metadata, spec } = owner.spec.template;
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { ...metadata, name: 'pod', namespace: 'shop', uid: 'pod', ownerReferences: [{ uid: idOf(owner), kind: owner.kind }] },
    spec,
    status: { containerStatuses: Object.entries(states).map(([name, state]) => ({ name, state })) },
  };
}

export const namesOf = (objects: KubeObject[]): string[] => objects.map(({ kind, metadata }) => `${kind} ${withoutDigest(metadata.name)}`).sort();
