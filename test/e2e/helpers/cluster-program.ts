import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { run } from './cluster';

/** All that scenarios need of a cluster beyond kubectl. ../README.md describes its commands. */
const PROGRAM = join(__dirname, '../../../.ci/cluster');

type Feature = 'partition' | 'kubelet' | 'api-server' | 'power' | 'stand-ins';
type Command = ['partition' | 'heal' | 'stop-kubelet' | 'start-kubelet', node: string]
  | ['stop-api-server' | 'start-api-server']
  | ['power-cut', node: string, namespace: string];

/** Synchronous, because jest has to know which tests to skip before it runs any. */
export function clusterHas(feature: Feature): boolean {
  return execFileSync(PROGRAM, ['features'], { encoding: 'utf8' }).split(/\s+/).includes(feature);
}

/** The first arguments of `scenarioIf`. */
export function withFeatures(...features: Feature[]): [boolean, string] {
  const missing = features.filter((feature) => !clusterHas(feature));
  return [missing.length === 0, `.ci/cluster lacks the feature ${missing.join(' and ')}`];
}

/** Returns the output of the command. */
export async function tellCluster(...command: Command): Promise<string> {
  const { code, stdout, stderr } = await run(PROGRAM, command);
  if (code !== 0) throw new Error(`.ci/cluster ${command.join(' ')}: exit ${code}: ${stderr}`);
  return stdout + stderr;
}
