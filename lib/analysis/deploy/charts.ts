import type { KubeObject } from '../objects';
import { grouped } from '../status';
import { componentOf } from '../updates';

/** The name that cdk8s gives the file of a chart. `app` is the file of all charts. */
const CHART_FILE = /^(?:\d{4}-)?(?!app\.)([a-z0-9-]+)\.k8s\.yaml$/;

/** The unit that is recorded and pruned. */
export interface SourceChart {
  readonly name: string;
  /** The namespace of its record: that of most of its objects. */
  readonly namespace: string;
  readonly objects: KubeObject[];
}

/** Returns the application that this library has rendered an object for. It defaults to the id of the chart. */
export function applicationOf(object: KubeObject): string | undefined {
  return componentOf(object) && object.metadata.labels['app.kubernetes.io/part-of'];
}

/** Divides objects into charts, given the file name of each. Labels tell the chart only where the file name doesn't. */
export function chartsOf(files: Map<KubeObject, string>, defaultNamespace: string): SourceChart[] {
  const all = [...files.keys()];
  const nameOf = (object: KubeObject): string => {
    const file = files.get(object)!;
    const isNeighbour = (other: KubeObject): boolean => files.get(other) === file && applicationOf(other) !== undefined
      && [undefined, other.metadata.namespace].includes(object.metadata.namespace);
    return CHART_FILE.exec(file)?.[1] ?? applicationOf(object) ?? applicationOf(all.find(isNeighbour) ?? object) ?? file;
  };
  return [...grouped(all, nameOf)].map(([name, objects]) =>
    ({ name, objects, namespace: mainNamespace(objects) ?? mainNamespace(all) ?? defaultNamespace }));
}

function mainNamespace(objects: KubeObject[]): string | undefined {
  const namespaces: string[] = objects.flatMap(({ metadata }) => metadata.namespace ?? []).sort();
  return [...grouped(namespaces, String).values()].sort((a, b) => b.length - a.length)[0]?.[0];
}
