import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { blocksOf } from '../../markdown';
import { NAMESPACE, run } from './cluster';
import { stageScripts } from './stage-scripts';

const ROOT = join(__dirname, '../../..');
const SOURCES = `-r ${require.resolve('ts-node/register/transpile-only')} ${ROOT}/lib/cli/main.ts`;
/** `npx --no-install cdk8s-patterns`, from the sources or E2E_CLI. Commands get the namespace that a user has in the context. */
const npx = (namespace: string): string => `npx() {
  shift 2
  case "$*" in
    *" -n "* | *--namespace*) ;;
    status* | deploy* | shell* | inspect* | *--now* | *--drill* | diff*--cluster*) set -- "$1" --namespace ${namespace} "\${@:2}" ;;
  esac
  cli "$@"
}
cli() { TS_NODE_PROJECT=${ROOT}/tsconfig.json node ${process.env.E2E_CLI ?? SOURCES} "$@"; }
${stageScripts(namespace)}`;

/** Returns the `sh` blocks below a second-level heading of a page in docs. A how-to's test has no stages. */
export function documentedCommands(page: string, heading: string): string[] {
  const blocks = blocksOf(`docs/${page}`, heading, 'sh');
  return page.startsWith('how-to/') ? blocks.map((block) => block.replace(/dist\/production/g, 'dist/')) : blocks;
}

/** Runs blocks as one script in a folder with `files`, with kubectl in the app's namespace. Returns the output, or throws at the first failure. */
export async function runDocumented(
  blocks: string[], files: Record<string, string> = {}, namespace = NAMESPACE,
): Promise<string> {
  if (blocks.length === 0 || !blocks.every(Boolean)) throw new Error('the manual lacks a block of this scenario');
  const folder = mkdtempSync(join(tmpdir(), 'commands-'));
  Object.entries(files).forEach(([name, text]) => writeFileSync(join(folder, name), text));
  const prelude = `set -euo pipefail; cd "$0"; trap 'echo "failed: $BASH_COMMAND" >&2' ERR
    kubectl() { command "\${KUBECTL:-kubectl}" --namespace ${namespace} "$@"; }`;
  try {
    const { code, stdout, stderr } = await run('bash', ['--norc', '-Ec', [prelude, npx(namespace), ...blocks].join('\n'), folder], { seconds: 900 });
    if (code !== 0) throw new Error(`exit ${code}: ${stderr.slice(-2000)}\n${stdout.slice(-2000)}`);
    return stdout;
  } finally {
    rmSync(folder, { recursive: true });
  }
}
