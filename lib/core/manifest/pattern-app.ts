import { mkdirSync, writeFileSync } from 'fs';
import { dirname, join } from 'path';
import { types } from 'util';
import { ApiObject, App, Chart, DependencyGraph } from 'cdk8s';
import type { AppProps } from 'cdk8s';
import type { IConstruct } from 'constructs';
import { Slot, explainCopyOfConstructs, quote, withOrigins } from '..';
import { escapeForHelm, isHelmTemplates } from './helm-template';
import { RenderedChart, outputFiles } from './output-files';
import { throwErrors } from './validation';
import { toYaml } from './yaml';

const PATTERN_APP = new Slot<true>('app');

/**
 * An `App` that writes YAML which all parsers read in the same way. The objects, their order and their files are those
 * of an `App`. With a file for each resource, objects of the same kind and name have their namespace in the file name, so none overwrites another.
 *
 * cdk8s writes YAML 1.1, which kubectl reads differently in some cases: it takes the string `0o644` in an annotation for the number 420. With a
 * plain `App`, the constructs of this library reject such strings.
 */
export class PatternApp extends App {
  /**
   * Whether a construct is in a `PatternApp`.
   *
   * @internal
   */
  public static _contains(scope: IConstruct): boolean {
    return PATTERN_APP.has(App.of(scope));
  }

  private readonly hasConstructMetadata: boolean;

  public constructor(props: AppProps = {}) {
    super(props);
    this.hasConstructMetadata = props.recordConstructMetadata ?? process.env.CDK8S_RECORD_CONSTRUCT_METADATA === 'true';
    PATTERN_APP.set(this, true);
    explainCopyOfConstructs(this);
  }

  /** Writes all manifests to the output directory. In a Helm chart, it escapes each `{{` that isn't meant for Helm. */
  public override synth(): void {
    const charts = withOrigins(this, () => this.render());
    const escape = isHelmTemplates(this.outdir) ? escapeForHelm : undefined;
    // all before the first is written, so that an error leaves the previous output as it is
    const files = [...outputFiles(this.yamlOutputType, charts)]
      .map(([name, manifests]) => [name, textOf(manifests, escape)]);
    mkdirSync(this.outdir, { recursive: true });
    for (const [name, text] of files) {
      const file = join(this.outdir, `${name}${this.outputFileExtension}`);
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, text);
    }
    if (this.hasConstructMetadata) {
      writeFileSync(join(this.outdir, 'construct-metadata.json'), JSON.stringify({ version: '1.0.0', resources: pathsOf(charts) }));
    }
  }

  /** Returns all manifests as one YAML string. */
  public override synthYaml(): string {
    return textOf(this.render().flatMap(({ manifests }) => manifests));
  }

  /** Validates the app as `App` does, and renders its charts in the order of their dependencies. */
  private render(): RenderedChart[] {
    throwErrors(this.node.findAll(), ({ node }) => node.validate());
    const charts = this.node.findAll().filter(Chart.isChart);
    // an object whose `toJson` returns nothing is an empty document in the output of an `App`
    const manifests = new Map(charts.map((chart) => [chart, chart.toJson().filter((one) => one !== undefined)]));
    // `toJson` makes charts depend on each other if their constructs do, so their order is known only now
    return (charts.length > 1 ? this.charts : charts).map((chart) => ({ chart, manifests: manifests.get(chart)! }));
  }
}

/** The construct path of each object, by its name, for validation plugins of the cdk8s CLI. */
function pathsOf(charts: RenderedChart[]): { [name: string]: { path: string } } {
  const objects = charts.flatMap(({ chart }) =>
    new DependencyGraph(chart.node).topology().filter(ApiObject.isApiObject).filter((object) => Chart.of(object) === chart));
  return Object.fromEntries(objects.map(({ name, node }) => [name, { path: node.path }]));
}

function textOf(manifests: any[], escape = (document: string) => document): string {
  return manifests.map((manifest) => escape(toYaml(writable(manifest)))).join('---\n');
}

/** Returns a value as plain JSON, in which `undefined` is `null`, as in cdk8s. Rejects what can't be written. */
function writable(document: any, given: any = document, path = ''): unknown {
  const value = (typeof given?.toJSON === 'function' ? given.toJSON() : given) ?? null;
  const reject = (what: string, hint: string): never => {
    throw new Error(`[${document.metadata?.name ?? ''}] the ${document.kind} contains ${what}, `
      + `got ${quote(value)} at ${path}: ${hint}`);
  };
  if (typeof value === 'string') {
    return value.isWellFormed() ? value : reject('an unpaired surrogate, which UTF-8 cannot encode', 'leave it out');
  }
  if (value === 0 || (typeof value === 'bigint' && Number.isSafeInteger(Number(value)))) {
    return Number(value) || 0;
  }
  if (['function', 'symbol', 'bigint'].includes(typeof value) || types.isMap(value) || types.isSet(value)) {
    reject('a value that JSON has no type for', 'use a string, a number, a boolean, a list or a plain object');
  }
  if (typeof value !== 'object' || value === null) {
    return value;
  }
  const inner = (item: unknown, key: string | number): unknown => writable(document, item ?? null, `${path}/${key}`);
  return Array.isArray(value) ? Array.from(value, inner) : Object.fromEntries(
    Object.entries(value).map(([key, item]) => [writable(document, key, path || '/'), inner(item, key)]));
}
