import type { Endpoint } from '../reachability';
import { Evidence, Topology, TopologyError, connectionsOf, describeCluster, sortedBy } from '../topology';
import { componentOf, idOf, namespaceOf } from '../objects';
import { Box, claimBox, isSinglePod, linesOf, workloadBox } from './box';

/** A connection from the client to the server, or the mount of a claim. */
export interface Arrow {
  readonly from: string;
  readonly to: string;
  readonly label: string;
  readonly style: Evidence | 'mount';
}

/** The content of a picture, for all formats. */
export interface Diagram {
  readonly boxes: Box[];
  readonly arrows: Arrow[];
  readonly legend: string[];
}

export interface DiagramOptions {
  /** Whether to include the helpers of databases and the traffic of the platform. */
  readonly all?: boolean;
  /** Shows only these namespaces, names or `namespace/name`, and their neighbours. */
  readonly only?: string[];
}

/** The components that the library adds to a database, a broker or a Secret. */
const HELPERS = /^(controller|credentials|drill|backup(-.+)?)$/;

/** The title above the boxes without arrows. */
export const UNCONNECTED = 'no known connections';

/** Returns the pixels between two columns. Many arrows need more, or they would overlap almost vertically. */
export const laneWidth = (arrows: number): number => Math.min(50 + 6 * arrows, 340);

export function diagramOf(topology: Topology, { all = false, only = [] }: DiagramOptions = {}): Diagram {
  const hidden = new Set(topology.workloads.map(({ object }) => object).filter((object) => !all && HELPERS.test(componentOf(object) ?? '')));
  const workloads = topology.workloads.filter(({ object }) => !hidden.has(object));
  const { entries, links } = connectionsOf(topology.objects, all);
  const outside = new Map<string, Box>();
  const idAt = (end: Endpoint, other: Endpoint, side: string): string => {
    const box = end.manifest ? undefined : outsideBox(end, namespaceOf(other.manifest), side);
    return box ? outside.set(box.id, box).get(box.id)!.id : idOf(end.manifest);
  };
  const arrows = [
    ...links.filter(({ from, to }) => !hidden.has(from.manifest) && !hidden.has(to.manifest)).map(({ from, to, ports, evidence: style }): Arrow =>
      ({ from: idAt(from, to, 'from'), to: idAt(to, from, 'to'), style, label: `${ports.join(', ')}${style === 'blocked' ? ' blocked' : ''}` })),
    ...workloads.flatMap(({ id, volumes }) => volumes.shared.map((claim): Arrow => ({ from: id, to: claim.id, style: 'mount', label: 'mounts' }))),
  ];
  const boxes = [
    ...entries.map(({ object, kind, hosts }): Box =>
      ({ id: idOf(object), namespace: namespaceOf(object), style: 'entry', title: String(object.metadata.name), lines: linesOf(kind, ...hosts) })),
    ...workloads.map((workload) => workloadBox(workload, topology)),
    ...topology.claims.map(claimBox),
    ...outside.values(),
  ];
  if (boxes.length === 0) {
    throw new TopologyError('there are no workloads, claims or routes to draw: give the manifests of an app');
  }
  const shown = focus(sortedBy(boxes, ({ namespace, title, id }) => `${namespace} ${title} ${id}`), sortedBy(arrows, ({ from, to }) => `${from} ${to}`), only);
  return { ...shown, legend: legendOf(shown, topology) };
}

/** Each namespace and side has its own box, so that a common peer doesn't tie unrelated parts together. */
function outsideBox({ id, namespace: own }: Endpoint, namespace: string, side: string): Box {
  const title = id.endsWith('/0') ? `any address (${id})` : id.replace(/app\.kubernetes\.io\//g, '');
  return { id: `${side}/${namespace}/${id}`, namespace, style: 'outside', title, lines: linesOf(own !== undefined && 'pods of other manifests') };
}

function focus(boxes: Box[], arrows: Arrow[], only: string[]): Omit<Diagram, 'legend'> {
  const chosen = new Set(only.flatMap((name) => {
    const matching = boxes.filter(({ namespace, title }) => [namespace, title, `${namespace}/${title}`].includes(name));
    if (matching.length === 0) {
      throw new TopologyError(`the picture has no '${name}': give a namespace, a name, or namespace/name`);
    }
    return matching.map(({ id }) => id);
  }));
  const adjacent = arrows.filter(({ from, to }) => chosen.has(from) || chosen.has(to));
  adjacent.forEach(({ from, to }) => chosen.add(from).add(to));
  return only.length === 0 ? { boxes, arrows } : { boxes: boxes.filter(({ id }) => chosen.has(id)), arrows: adjacent };
}

function legendOf({ boxes, arrows }: Omit<Diagram, 'legend'>, { cluster, warnings, workloads }: Topology): string[] {
  const has = (style: Arrow['style']) => arrows.some((arrow) => arrow.style === style);
  return linesOf(
    has('declared') && 'Solid arrow: a route or a NetworkPolicy declares the connection, to this port of the pods.',
    has('inferred') && 'Dashed arrow: inferred, because the client\'s configuration names the Service.',
    has('blocked') && 'Blocked: the client\'s configuration names the Service, and a NetworkPolicy denies the connection.',
    `Losses assume ${describeCluster(cluster)}, and show each workload by itself, before pods are replaced.`,
    workloads.some((one) => isSinglePod(one) && boxes.some(({ id }) => id === one.id)) && 'A workload with 1 pod is down when its node or zone is lost.',
    boxes.some(({ lines }) => lines.some(({ verdict }) => verdict === 'survives if spread')) && 'If spread: no scheduling rule enforces the spread.',
    ...warnings.map((warning) => `${warning}.`),
  ).map(({ text }) => text);
}
