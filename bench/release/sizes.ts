// The time of each command in a stage with ten shops, against its time with one. It needs the built package and the
// cluster of KUBECONFIG.
import { mkdtempSync, rmSync } from 'fs';
import { tmpdir } from 'os';
import { join } from 'path';
import { NAMESPACE, kubectl } from '../../test/e2e/helpers/cluster';
import { print } from '../measure';
import { secondsOf } from './commands';
import { Project } from './project';

const SHOPS = 10;
const DEPLOY = ['deploy', '--timeout=20m'];
/** They follow a commit with a new version, in this order. */
const COMMANDS = [
  ['synth'], ['picture'], ['capacity'], ['diff'], DEPLOY, DEPLOY, ['status'], ['history'], ['logs', 'web'],
  ['secrets', 'list'], ['shell', 'database', '--', '-c', 'select 1'], ['inspect', 'database'], ['dump', 'database'],
  ['run', 'web', '--', 'true'], ['rollback', '--timeout=20m'],
];

async function secondsWith(shops: number): Promise<number[]> {
  const [folder, namespace] = [mkdtempSync(join(tmpdir(), 'bench-sizes-')), `${NAMESPACE}-sizes-${shops}`];
  try {
    const project = new Project(folder, namespace);
    const version = { replicas: 1, minReadySeconds: 5, shops };
    project.commit({ ...version, number: 1 });
    secondsOf(project.script, [...DEPLOY, '--context', (await kubectl(['config', 'current-context'])).trim()]);
    project.commit({ ...version, number: 2 });
    return COMMANDS.map((args) => secondsOf(project.script, args));
  } finally {
    rmSync(folder, { recursive: true });
    await kubectl(['delete', 'namespace', namespace, '--ignore-not-found'], { seconds: 600 });
  }
}

async function main(): Promise<void> {
  const [one, many] = [await secondsWith(1), await secondsWith(SHOPS)];
  COMMANDS.forEach(([name], i) => print({
    what: `${name}${name === COMMANDS[i - 1]?.[0] ? ' without a change' : ''} with ${SHOPS} shops, against one`,
    details: `${many[i].toFixed(1)} s, and ${one[i].toFixed(1)} s`,
    ratio: many[i] / one[i],
    limit: SHOPS,
  }));
}

void main();
