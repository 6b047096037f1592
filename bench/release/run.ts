// The time of a release with a migration, against `helm upgrade --wait` with a hook, and that of everyday commands,
// against kubectl. Arguments: OPTIONS. It needs the built package, the cluster of KUBECONFIG, and Helm as HELM_PROGRAM
// or in the PATH. `--rounds 0` measures only the commands, without Helm.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'fs';
import { tmpdir } from 'os';
import { join } from 'path';
import { parseArgs } from 'util';
import { NAMESPACE, kubectl, list, run, waitFor } from '../../test/e2e/helpers/cluster';
import { median, print } from '../measure';
import { measureCommands } from './commands';
import { Project } from './project';
import { Version, writeShop } from './shop';

const OPTIONS = {
  'rounds': { type: 'string', default: '5' },
  'replicas': { type: 'string', default: '1' },
  'min-ready': { type: 'string', multiple: true },
} as const;
/** That of the library, which all rounds against Helm have. */
const MIN_READY_SECONDS = 5;
const AIMS = { ratio: 1, secondsBeforeApply: 5, secondsOfRollback: 5 };
const TIMEOUT_SECONDS = 900;
const NAMESPACES = { deploy: `${NAMESPACE}-deploy`, helm: `${NAMESPACE}-helm` };

type Tool = keyof typeof NAMESPACES;
type Times = { total: number; beforeApply: number };

const folder = mkdtempSync(join(tmpdir(), 'bench-release-'));
const [manifests, spy, applies] = ['manifests', 'kubectl', 'applies'].map((name) => join(folder, name));
const project = new Project(join(folder, 'project'), NAMESPACES.deploy);
const shown = (seconds: number[]): string =>
  `${median(seconds).toFixed(1)} s, from ${Math.min(...seconds).toFixed(1)} to ${Math.max(...seconds).toFixed(1)}`;

/** Returns the seconds of a release, and those before its first apply. Helm's chart is written before. */
async function release(tool: Tool, version: Version): Promise<Times> {
  const namespace = NAMESPACES[tool];
  if (tool === 'helm') {
    writeShop(manifests, namespace, version, true);
    const args = ['upgrade', 'shop', manifests, '--install', '--create-namespace', '-n', namespace, '--wait'];
    return timed(process.env.HELM_PROGRAM ?? 'helm', args);
  }
  project.commit(version);
  const context = version.number > 1 ? [] : ['--context', (await kubectl(['config', 'current-context'])).trim()];
  return timed(project.script, ['deploy', ...context]);
}

async function timed(program: string, args: string[]): Promise<Times> {
  await waitFor('the end of old pods', TIMEOUT_SECONDS, async () => {
    const pods = await Promise.all(Object.values(NAMESPACES).map((one) => list('pods', '', '-n', one)));
    return pods.flat().every(({ metadata }) => !metadata.deletionTimestamp);
  });
  writeFileSync(applies, '');
  const start = Date.now();
  const { code, stdout, stderr } = await run(program, [...args, `--timeout=${TIMEOUT_SECONDS}s`],
    { seconds: TIMEOUT_SECONDS, env: { ...process.env, KUBECTL: spy } });
  const total = (Date.now() - start) / 1000;
  if (code !== 0) {
    throw new Error(`${program} has failed:\n${stderr}${stdout}`);
  }
  return { total, beforeApply: (Number(readFileSync(applies, 'utf8').split('\n')[0]) - start) / 1000 };
}

async function measure(rounds: number, replicas: number, minReadies: number[]): Promise<void> {
  let number = 0;
  const next = (minReadySeconds = MIN_READY_SECONDS): Version => ({ number: number += 1, replicas, minReadySeconds });
  const seconds = { deploy: [] as number[], helm: [] as number[], beforeApply: [] as number[] };
  await release('deploy', next());
  measureCommands(project.script, NAMESPACES.deploy);
  if (rounds === 0) {
    return;
  }
  await release('helm', next());
  // the order alternates
  for (let round = 1; round <= rounds; round += 1) {
    for (const tool of round % 2 === 0 ? ['deploy', 'helm'] as const : ['helm', 'deploy'] as const) {
      const { total, beforeApply } = await release(tool, next());
      seconds[tool].push(total);
      seconds.beforeApply.push(...tool === 'deploy' ? [beforeApply] : []);
    }
  }
  print({
    what: `a release with a migration and ${replicas} of each pod, against helm upgrade --wait, in ${rounds} rounds`,
    details: `${shown(seconds.deploy)}; Helm ${shown(seconds.helm)}`,
    ratio: median(seconds.deploy) / median(seconds.helm),
    limit: AIMS.ratio,
  });
  print({
    what: `the time before the apply, against ${AIMS.secondsBeforeApply} s`,
    details: shown(seconds.beforeApply),
    ratio: median(seconds.beforeApply) / AIMS.secondsBeforeApply,
    limit: 1,
  });
  const { total: back } = await timed(project.script, ['rollback']);
  print({
    what: `one rollback, against a release and ${AIMS.secondsOfRollback} s`,
    details: `${back.toFixed(1)} s`,
    ratio: back / (median(seconds.deploy) + AIMS.secondsOfRollback),
    limit: 1,
  });
  for (const minReady of minReadies) {
    const { total } = await release('deploy', next(minReady));
    print({
      what: `one release with a worker's minReady of ${minReady} s, against ${MIN_READY_SECONDS} s`,
      details: `${total.toFixed(1)} s`,
      ratio: total / median(seconds.deploy),
    });
  }
}

async function main(): Promise<void> {
  const { values } = parseArgs({ options: OPTIONS });
  const note = `case " $* " in *--dry-run*) ;; *" apply "*) date +%s%3N >> '${applies}' ;; esac`;
  writeFileSync(spy, `#!/bin/sh\n${note}\nexec '${process.env.KUBECTL ?? 'kubectl'}' "$@"\n`, { mode: 0o755 });
  try {
    await measure(Number(values.rounds), Number(values.replicas), (values['min-ready'] ?? []).map(Number));
  } finally {
    rmSync(folder, { recursive: true });
    await kubectl(['delete', 'namespace', ...Object.values(NAMESPACES), '--ignore-not-found', '--wait=false']);
  }
}

void main();
