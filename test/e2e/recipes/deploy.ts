import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Chart } from 'cdk8s';
import { PatternDefaults, Peer, Stage, StatelessWebApp } from '../../../lib';
import { NAMESPACE, apply, get, kubectl, resetNamespaces, run } from '../helpers/cluster';
import { CLIENT, LOAD_LABELS, installPrograms, startPod } from '../helpers/load';
import { manifests } from '../real/application';

const CLI = join(__dirname, '../../../lib/cli/main.ts');
/** The image of the library's Jobs, so the client needs no other. */
export const PYTHON = 'docker.io/library/python:3.13.9-alpine3.22';
const READY_SECONDS = 900;

/** A recipe, and what its test needs around it. */
export interface Deployed {
  readonly recipe: (chart: Chart) => void;
  /** The id of its web app. */
  readonly name: string;
  readonly port: number;
  /** The Pod Security Standard that the namespace enforces, by default `restricted`. */
  readonly standard?: 'baseline';
  /** Variables that switch off telemetry and update checks. A variable of the recipe is continued. */
  readonly offline?: Record<string, string>;
}

/** The recipe's manifests, with three members of each database, and the client pod in place of the ingress controller. */
export function manifestsOf({ recipe, name, port, offline = {} }: Deployed): string {
  const list = JSON.parse(manifests((app) => {
    const chart = new Chart(app, name, { namespace: NAMESPACE });
    PatternDefaults.of(chart).set({ stage: Stage.STAGING, strict: true });
    recipe(chart);
    (chart.node.findChild(name) as StatelessWebApp).networkPolicy.allowFrom(Peer.pods(LOAD_LABELS), [port]);
  }, {}));
  list.items = list.items.filter(({ kind }: any) => kind !== 'Middleware');
  const containers = list.items.flatMap(({ spec }: any) => spec?.template?.spec.containers ?? []);
  for (const { env } of containers.filter(({ image }: any) => image.includes(name))) addVariables(env, offline);
  return JSON.stringify(list);
}

function addVariables(env: { name: string; value: string }[], added: Record<string, string>): void {
  for (const [name, value] of Object.entries(added)) {
    const existing = env.find((variable) => variable.name === name);
    if (existing) existing.value += value;
    else env.push({ name, value });
  }
}

/** Applies a recipe to a new namespace. With E2E_APPLY_AGAIN, it uses the namespace that a run with E2E_KEEP has left. */
export async function deploy(deployed: Deployed): Promise<void> {
  const objects = manifestsOf(deployed);
  if (!process.env.E2E_APPLY_AGAIN) await resetNamespaces();
  await kubectl(['label', '--overwrite', 'namespace', NAMESPACE, `pod-security.kubernetes.io/enforce=${deployed.standard ?? 'restricted'}`]);
  await apply(objects);
  await installPrograms();
  await startPod(CLIENT, ['sleep', '86400'], { labels: LOAD_LABELS, image: PYTHON });
}

/** Runs `cdk8s-patterns status --wait`, and throws its report if it fails. */
export async function waitForStatus(deployed: Deployed): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'recipe-'));
  try {
    const file = join(folder, 'recipe.k8s.yaml');
    writeFileSync(file, manifestsOf(deployed));
    const { code, stdout, stderr } = await run('node', ['-r', 'ts-node/register', CLI, 'status', file, '--wait'], { seconds: READY_SECONDS });
    if (code !== 0) throw new Error(`status --wait: exit ${code}\n${stdout}${stderr}`);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** A value of the recipe's RandomSecret `keys`. */
export const generatedKey = async (key: string): Promise<string> => atob((await get('secret/keys')).data![key]);
