import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { RELEASES } from '../../released/release';
import { KubeObject, list } from './cluster';

const ROOT = join(__dirname, '../../..');
const MOST_BYTES = 64 * 1024 * 1024;
/** These releases can't start on the official image of MySQL: they need one whose mysqlsh works without `--no-defaults`. */
const WITH_LENIENT_MYSQL = /^(447f567|15708ba)/;
const MYSQL_IMAGE = process.env.E2E_BEFORE_MYSQL_IMAGE ?? 'docker.io/library/mysql:9.7.2';

/** The image of MySQL that a release needs instead of its default, if there is one. */
export const mysqlImageOf = (ref: string): string | undefined => WITH_LENIENT_MYSQL.test(ref) ? MYSQL_IMAGE : undefined;

/** Whether this release starts only with a stand-in. The public image with the same tag isn't lenient. */
export const needsStandIn = (ref: string): boolean =>
  process.env.E2E_ENGINE === 'mysql' && WITH_LENIENT_MYSQL.test(ref) && !process.env.E2E_BEFORE_MYSQL_IMAGE;

/** The git refs to upgrade from with running members. */
export const PREVIOUS = process.env.E2E_BEFORE?.split(',') ?? RELEASES.slice(-1);

/** Calls a function with a temporary checkout of a release, which has today's packages. */
export function inRelease<T>(ref: string, body: (tree: string) => T): T {
  const tree = mkdtempSync(join(tmpdir(), 'e2e-before-'));
  try {
    execFileSync('tar', ['-x', '-C', tree], { input: execFileSync('git', ['archive', ref], { cwd: ROOT, maxBuffer: MOST_BYTES }) });
    symlinkSync(join(ROOT, 'node_modules'), join(tree, 'node_modules'));
    return body(tree);
  } finally {
    rmSync(tree, { recursive: true, force: true });
  }
}

/** Renders the app under test with a previous version of the library. */
export function synthPrevious(ref: string): string {
  const program = 'process.stdout.write(require("./test/e2e/helpers/engine").engine.synth({}))';
  return inRelease(ref, (cwd) =>
    execFileSync('node', ['-r', 'ts-node/register', '-e', program], { cwd, encoding: 'utf8', maxBuffer: MOST_BYTES }));
}

/** Kinds of objects whose names must not change, unlike names with a hash of the content. */
const KEPT_KINDS = ['StatefulSet', 'Deployment', 'Service', 'ServiceAccount', 'PodDisruptionBudget', 'NetworkPolicy', 'Ingress'];

/** "StatefulSet orders", and so on. */
export const namesIn = (manifests: string): string[] => parseAllDocuments(manifests).map((document) => document.toJS())
  .filter(({ kind }) => KEPT_KINDS.includes(kind)).map(({ kind, metadata }) => `${kind} ${metadata.name}`).sort();

/** The identity of all objects that an upgrade must keep: claims, Secrets, Services, StatefulSets and Deployments. */
export async function persistentObjects(): Promise<object> {
  const by = async (kind: string, of: (object: KubeObject) => unknown): Promise<object> =>
    Object.fromEntries((await list(kind)).map((object) => [object.metadata.name, of(object)]));
  return {
    claims: await by('persistentvolumeclaims', ({ metadata }) => metadata.uid),
    secrets: await by('secrets', ({ metadata, data }) => [metadata.uid, data]),
    services: await by('services', ({ metadata, spec }) => [metadata.uid, spec.clusterIP, spec.selector]),
    members: await by('statefulsets', ({ metadata, spec }) => [metadata.uid, spec.selector, spec.serviceName]),
    apps: await by('deployments', ({ metadata, spec }) => [metadata.uid, spec.selector]),
  };
}
