import { Graph, layout } from '@dagrejs/dagre';
import { TopologyError } from '../topology';
import { Arrow, laneWidth } from './diagram';

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Extent {
  readonly width: number;
  readonly height: number;
}

/** Boxes that arrows connect. The positions of boxes and labels are their centres, relative to the part. */
export interface Part extends Extent {
  readonly boxes: (Point & { readonly id: string })[];
  readonly arrows: (Point & { readonly arrow: Arrow; readonly points: Point[] })[];
}

const GAP = 44;
/** The ratio of width to height at which parts start a new row. */
const ASPECT = 1.8;
/** The layout of more takes minutes, and can't be read. */
const MAX_ARROWS = 600;

/** Lays out each connected part from left to right, and arranges the parts in rows. */
export function arrange(boxes: Map<string, Extent>, arrows: Map<Arrow, Extent>): (Part & Point)[] {
  const parts = connectedParts([...boxes.keys()], [...arrows.keys()]).map((ids) => layOut(ids, boxes, arrows)).sort((a, b) => b.height - a.height);
  const area = parts.reduce((sum, { width, height }) => sum + (width + GAP) * (height + GAP), 0);
  const rowWidth = parts.reduce((widest, { width }) => Math.max(widest, width), Math.sqrt(area * ASPECT));
  let [x, y, bottom] = [0, 0, 0];
  return parts.map((part) => {
    [x, y] = x + part.width > rowWidth ? [0, bottom + GAP] : [x, y];
    const placed = { ...part, x, y };
    [x, bottom] = [x + part.width + GAP, Math.max(bottom, y + part.height)];
    return placed;
  });
}

function connectedParts(ids: string[], arrows: Arrow[]): string[][] {
  const parts = new Map(ids.map((id) => [id, [id]]));
  for (const { from, to } of arrows) {
    const [kept, merged] = [parts.get(from)!, parts.get(to)!];
    for (const id of kept === merged ? [] : merged) {
      kept.push(id);
      parts.set(id, kept);
    }
  }
  return [...new Set(parts.values())];
}

function layOut(ids: string[], boxes: Map<string, Extent>, labels: Map<Arrow, Extent>): Part {
  const keys = new Map(ids.map((id, i) => [id, `n${i}`]));
  const arrows = [...labels.keys()].filter(({ from }) => keys.has(from));
  if (arrows.length > MAX_ARROWS) {
    throw new TopologyError(`a part of the picture has ${arrows.length} connections, and at most ${MAX_ARROWS} are legible: select less with --only`);
  }
  const graph = new Graph().setGraph({ rankdir: 'LR', nodesep: 20, edgesep: 8, ranksep: laneWidth(arrows.length) });
  keys.forEach((key, id) => graph.setNode(key, { width: boxes.get(id)!.width, height: boxes.get(id)!.height }));
  arrows.forEach((arrow) => graph.setEdge(keys.get(arrow.from)!, keys.get(arrow.to)!, { ...labels.get(arrow), labelpos: 'c' }));
  layout(graph);
  const routes: Part['arrows'] = arrows.map((arrow) => ({ ...graph.edge(keys.get(arrow.from)!, keys.get(arrow.to)!), arrow }));
  // dagre's extent leaves out arrows that pass above or below all boxes
  const levels = routes.flatMap(({ points }) => points.map(({ y }) => y));
  const [top, bottom] = [levels.reduce((a, b) => Math.min(a, b), 0), levels.reduce((a, b) => Math.max(a, b), graph.graph().height)];
  const moved = ({ x, y }: Point): Point => ({ x, y: y - top });
  return {
    width: graph.graph().width,
    height: bottom - top,
    boxes: ids.map((id) => ({ ...moved(graph.node(keys.get(id)!)), id })),
    arrows: routes.map((route) => ({ ...moved(route), arrow: route.arrow, points: route.points.map(moved) })),
  };
}
