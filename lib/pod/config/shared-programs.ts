import { readFileSync } from 'fs';
import { join } from 'path';
import { Chart } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { Defaults, digest, isLabelValue, pickBy } from '../../core';
import { ConditionalScope, FLUX_SUBSTITUTE, isInTree } from '../../core/manifest';
import { Files, emitVersionedFiles, isSameFiles, referenceTo } from './files';
import { filesOfSubpackage, subpackageOf } from './program-source';
import { programsOfChart, scopeOfPrograms } from './programs-scope';

const { version: VERSION } = JSON.parse(readFileSync(join(__dirname, '../../../package.json'), 'utf8'));
/** Before all sync waves that users are likely to give to a database. */
const FIRST_WAVE = { 'argocd.argoproj.io/sync-wave': '-1000' };

/**
 * Returns the sources of a projected volume with the programs of a process, from `withImports`. Its scripts and entry points
 * are one ConfigMap, and each subpackage is another.
 */
export function programSources(scope: Construct, product: string, process: string, programs: Files): k8s.VolumeProjection[] {
  const mounted = new Map<string, string[]>();
  for (const file of Object.keys(programs).sort()) {
    mounted.getOrInsertComputed(subpackageOf(file), () => []).push(file);
  }
  return [...mounted.keys()].sort().map((subpackage) => {
    const keys = mounted.get(subpackage)!;
    if (subpackage === '') {
      return { configMap: referenceTo(sharedPrograms(scope, product, process, pickBy(programs, (file) => keys.includes(file)))) };
    }
    const data = filesOfSubpackage(subpackage);
    const items = keys.length < Object.keys(data).length ? keys.map((key) => ({ key, path: key })) : undefined;
    return { configMap: referenceTo(sharedPrograms(scope, subpackage.replace(/\//g, '-'), 'python', data), items) };
  });
}

/**
 * Returns an immutable ConfigMap at the end of the chart, or with `separatePrograms` in a `ProgramsChart`. The constructs of a chart share it.
 * Charts share none, so each can be applied and deleted by itself.
 */
export function sharedPrograms(scope: Construct, product: string, process: string, data: Files): ApiObject {
  const prefix = `${product}-${process}-`;
  const shared = (programsOfChart(Chart.of(scope)) as SharedScope[])
    .find(({ node, files }) => node.id.startsWith(prefix) && isSameFiles(files, data))
    ?? new SharedScope(scopeOfPrograms(scope), `${prefix}${digest(data)}`, data);
  shared.users.push(scope);
  return shared.node.defaultChild as ApiObject | undefined ?? emitConfigMap(shared, product, prefix);
}

function emitConfigMap(scope: SharedScope, product: string, prefix: string): ApiObject {
  const { files: data, users: [user] } = scope;
  const { id, path } = Chart.of(user).node;
  const about = `Programs of cdk8s-patterns ${VERSION}. Commented source: build/**/programs in the npm package`;
  const hasVariables = Object.values(data).some((text) => text.includes('${') || text.includes('$$'));
  return emitVersionedFiles(scope, 'Resource', {
    // the controller and `diff` recognise `-member-programs-` and `-python-programs-` (revisions.py)
    name: `${prefix}programs-${digest(path)}`,
    labels: {
      ...Defaults.of(user).each('labels'),
      'app.kubernetes.io/component': 'programs',
      'app.kubernetes.io/managed-by': 'cdk8s',
      'app.kubernetes.io/name': product,
      ...(isLabelValue(id) ? { 'app.kubernetes.io/part-of': id } : {}),
    },
    annotations: { 'about.cdk8s-patterns/programs': about, ...FIRST_WAVE, ...hasVariables && { [FLUX_SUBSTITUTE]: 'disabled' } },
  }, { data });
}

/** The scope of one ConfigMap, which is rendered as long as one of its users is in the tree. */
class SharedScope extends ConditionalScope {
  public constructor(scope: Construct, id: string, public readonly files: Files, public readonly users: Construct[] = []) {
    super(scope, id, () => users.some(isInTree));
  }
}
