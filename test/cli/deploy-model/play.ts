import { mkdirSync, rmSync, writeFileSync } from 'fs';
import { dirname, join } from 'path';
import { KubeObject, ObjectSet, idOf } from '../../../lib/analysis/objects';
import { contentOf } from './items';
import { Referee } from './referee';
import { Step, sequenceOf } from './sequence';

export const RECORD = 'cdk8s-patterns-deploy';
const VERDICT = /^(Deployed|Up to date|Nothing was changed|Failed, and [a-z ]*back|Still waiting|error)/m;

/** The exit code of a run that was killed is null. */
export interface Outcome {
  readonly code: number | null;
  readonly output: string;
}

/** A real or a simulated cluster. */
export interface World {
  deploy(args: string[], step: Step): Promise<Outcome>;
  kubectl(verb: string, objects: KubeObject[]): Promise<void>;
  /** Returns the objects once their rollouts have succeeded or failed. */
  objects(): Promise<KubeObject[]>;
}

/** Plays a sequence in a folder. Returns the verdict and the objects after each step, the broken rules, and a log. */
export async function play(seed: number, world: World, folder: string, namespaces = ['one', 'two']) {
  const referee = new Referee();
  const result = { trace: [] as { verdict: string; objects: string[] }[], violations: [] as string[], log: '' };
  const records = namespaces.map((namespace) =>
    ({ apiVersion: 'v1', kind: 'Secret', metadata: { name: RECORD, namespace } }));
  let before = new ObjectSet([]);
  for (const step of sequenceOf(seed, namespaces)) {
    const { action, source, flags, edits, kill = '' } = step;
    const wanted = Object.values(step.wanted).flat();
    let outcome: Outcome = { code: 0, output: '' };
    if (action === 'deploy') {
      writeFiles(folder, step);
      outcome = await world.deploy([join(folder, source), ...flags], step);
    } else {
      await world.kubectl(action === 'apply' ? 'apply' : 'delete', action === 'forget' ? records : wanted);
    }
    const after = new ObjectSet((await world.objects())
      .filter(({ metadata }) => ![RECORD, 'kube-root-ca.crt'].includes(metadata.name)));
    const verdict = action !== 'deploy' ? action
      : outcome.code === null ? 'killed' : `${outcome.code} ${VERDICT.exec(outcome.output)?.[0]}`;
    result.trace.push({ verdict, objects: after.all.map((object) => `${idOf(object)} ${contentOf(object)}`).sort() });
    result.log += `\n=== ${edits.join(', ')}: ${action} ${source} ${flags.join(' ')} ${kill}\n`;
    result.log += Object.entries(step.files).map(([path, objects]) => `${path}: ${objects.map(idOf)}\n`).join('');
    result.log += `${outcome.output}\n`;
    result.violations.push(...referee.judge(step, outcome, before, after));
    if (result.violations.length > 0) break;
    before = after;
  }
  return result;
}

function writeFiles(folder: string, { project, files }: Step): void {
  rmSync(join(folder, project), { recursive: true, force: true });
  for (const [path, items] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  }
}
