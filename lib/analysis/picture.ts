import { ApiObject, App } from 'cdk8s';
import { Construct, IConstruct } from 'constructs';
import { Check, quote } from '../core';
import type * as Diagrams from './diagram';
import type * as Topologies from './topology';

/* eslint-disable @typescript-eslint/no-require-imports -- loaded on demand, because most apps draw no picture */
const diagrams = (): typeof Diagrams => require('./diagram');
const topologies = (): typeof Topologies => require('./topology');
/* eslint-enable @typescript-eslint/no-require-imports */

/** An architecture diagram of workloads, connections and data, as `cdk8s-patterns picture` draws it. */
export class Picture {
  /**
   * Draws all objects in an app, a chart or another construct. Call it after the app is complete.
   *
   * @param scope the construct
   * @param zones the number of zones of the cluster, by default three
   */
  public static of(scope: IConstruct, zones?: number): Picture {
    if (!Construct.isConstruct(scope)) {
      throw new Error(`Picture.of() needs a construct, got ${quote(scope)}: give an app or a chart`);
    }
    const { topologyOf, MAX_NODES } = topologies();
    new Check(scope).integer('zones', zones ?? 1, 1, MAX_NODES);
    // validates the app
    (scope.node.root as App).charts[0]?.toJson();
    const objects = scope.node.findAll().filter(ApiObject.isApiObject).map((object) => object.toJson());
    return new Picture(diagrams().diagramOf(topologyOf(objects, { zones })));
  }

  private constructor(private readonly diagram: Diagrams.Diagram) {}

  /** Returns a Mermaid flowchart, which GitHub and GitLab show in Markdown. */
  public toMermaid(): string {
    return `${diagrams().toMermaid(this.diagram)}\n`;
  }

  /** Returns an SVG image. */
  public toSvg(): string {
    return `${diagrams().toSvg(this.diagram)}\n`;
  }
}
