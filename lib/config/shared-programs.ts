import { readFileSync } from 'fs';
import { join } from 'path';
import { ApiObject, Chart } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import { Construct, Dependable } from 'constructs';
import type { IConstruct } from 'constructs';
import { Defaults, digest, isLabelValue } from '../core';
import { ConditionalScope, isInTree } from '../manifest';
import { FLUX_SUBSTITUTE, Files, emitVersionedFiles, pickFiles, referenceTo } from './files';
import { isLibraryProgram } from './program-source';

const ID = 'cdk8s-patterns-programs';
const { version: VERSION } = JSON.parse(readFileSync(join(__dirname, '../../package.json'), 'utf8'));
/** Before all sync waves that users are likely to give to a database. */
const FIRST_WAVE = { 'argocd.argoproj.io/sync-wave': '-1000' };

/**
 * The library's programs for one product, in immutable ConfigMaps at the end of the chart. All databases or brokers of the chart share them.
 * Charts share none, so each can be applied and deleted by itself.
 */
export class SharedPrograms {
  private readonly configMaps = new Map<ApiObject, Files>();

  public constructor(private readonly scope: Construct, private readonly product: string) {}

  /** Returns the sources of a projected volume with the programs of a process. Programs that a previous process has are taken from its ConfigMap. */
  public sourcesFor(process: string, programs: Files): k8s.VolumeProjection[] {
    const missing = new Set(Object.keys(programs));
    const sources: k8s.VolumeProjection[] = [];
    for (const [configMap, files] of this.configMaps) {
      const common = [...missing].filter((file) => files[file] === programs[file]).sort();
      common.forEach((file) => missing.delete(file));
      if (common.length > 0) {
        sources.push({ configMap: referenceTo(configMap, common.map((key) => ({ key, path: key }))) });
      }
    }
    if (missing.size > 0) {
      const files = pickFiles(programs, (file) => missing.has(file));
      const configMap = this.configMapOf(process, files);
      this.configMaps.set(configMap, files);
      sources.push({ configMap: referenceTo(configMap) });
    }
    return sources;
  }

  private configMapOf(process: string, data: Files): ApiObject {
    const chart = Chart.of(this.scope);
    const scope = chart.node.tryFindChild(ID) ?? new Construct(chart, ID);
    const prefix = `${this.product}-${process}-`;
    const shared = (scope.node.children as SharedScope[]).find(({ node, files }) => node.id.startsWith(prefix) && isSame(files, data))
      ?? new SharedScope(scope, `${prefix}${digest(data)}`, data);
    shared.users.push(this.scope);
    return shared.node.defaultChild as ApiObject | undefined ?? lastInChart(this.emitConfigMap(shared, process, data), scope);
  }

  private emitConfigMap(scope: Construct, process: string, data: Files): ApiObject {
    const { id, path } = Chart.of(scope).node;
    const about = `Programs of cdk8s-patterns ${VERSION} (${this.product}, ${process}). Commented source: build/**/programs in the npm package`;
    const hasVariables = Object.values(data).some((text) => text.includes('${'));
    return emitVersionedFiles(scope, 'Resource', {
      // revisions.py recognises `-member-programs-`
      name: `${this.product}-${process}-programs-${digest(path)}`,
      labels: {
        ...Defaults.of(this.scope).each('labels'),
        'app.kubernetes.io/component': 'programs',
        'app.kubernetes.io/managed-by': 'cdk8s',
        'app.kubernetes.io/name': this.product,
        ...(isLabelValue(id) ? { 'app.kubernetes.io/part-of': id } : {}),
      },
      annotations: { 'about.cdk8s-patterns/programs': about, ...FIRST_WAVE, ...hasVariables && { [FLUX_SUBSTITUTE]: 'disabled' } },
    }, { data });
  }
}

/** The scope of one ConfigMap, which is rendered as long as one of its users is in the tree. */
class SharedScope extends ConditionalScope {
  public constructor(scope: Construct, id: string, public readonly files: Files, public readonly users: Construct[] = []) {
    super(scope, id, () => users.some(isInTree));
  }
}

function isSame(files: Files, others: Files): boolean {
  const names = Object.keys(files);
  return names.length === Object.keys(others).length && names.every((name) => files[name] === others[name]);
}

/** Separates the library's programs from the other files of a folder. */
export function splitPrograms(files: Files): { readonly programs: Files; readonly others: Files } {
  const where = (isProgram: boolean): Files => pickFiles(files, (file) => isLibraryProgram(files[file]) === isProgram);
  return { programs: where(true), others: where(false) };
}

/**
 * Makes cdk8s write the ConfigMaps of a scope last, also after objects that are added later. Only the first one depends on the rest of the chart,
 * because dependencies are slow: the others follow it in the order of the tree.
 */
function lastInChart(configMap: ApiObject, scope: IConstruct): ApiObject {
  const restOfChart = {};
  Dependable.implement(restOfChart, {
    get dependencyRoots(): IConstruct[] {
      const { chart } = configMap;
      const own = objectsIn(scope);
      return own[0] === configMap ? objectsIn(chart).filter((object) => object.chart === chart && !own.includes(object)) : [];
    },
  });
  configMap.node.addDependency(restOfChart);
  return configMap;
}

const objectsIn = (scope: IConstruct): ApiObject[] => scope.node.findAll().filter(ApiObject.isApiObject);
