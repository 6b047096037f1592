// The database and the pods in which the benchmark of backups runs its programs.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { App, Chart, Size } from 'cdk8s';
import { Engine, PatternDefaults, ReplicatedDatabase } from '../../lib';
import { NAMESPACE, apply, exec, get, kubectl } from '../../test/e2e/helpers/cluster';
import { STORE_SECRET, backupStore, installStoreSecret } from '../../test/e2e/helpers/object-store';

export const JOB_POD = 'bench-job';
export const MEMBER = 'bench-0';
export const TIMEOUT = { seconds: 3600 };

/** What timing.py prints. */
export interface Timing {
  readonly seconds: number;
  readonly bytes: number;
  /** The peak of the container's anonymous memory. */
  readonly mebibytes: number;
}

export interface Comparison {
  readonly ours: Timing;
  readonly yardstick: Timing;
}

export interface Subject {
  readonly yardstick: string;
  /** The aim, as a share of the yardstick's speed. */
  readonly share: number;
  start(): Promise<void>;
  /** Grows the data to this size, and returns the result of each task. */
  compare(gibibytes: number): Promise<{ [task: string]: Comparison }>;
  clean(): Promise<void>;
}

/** With all public CAs besides the store's, because loading them is a cost of each process that uses a public store. */
export async function createStoreSecret(): Promise<void> {
  await installStoreSecret();
  const secret = await get('secret/object-store');
  const bundle = [...rootCertificates, Buffer.from(secret.data!['ca.crt'], 'base64')].join('\n');
  const changed = { apiVersion: 'v1', kind: 'Secret', metadata: { name: secret.metadata.name }, data: secret.data, stringData: { 'ca.crt': bundle } };
  await kubectl(['replace', '-f', '-'], { input: JSON.stringify(changed) });
}

/** Returns the objects of one member with the default resources, and with encrypted backups that don't start by themselves. */
export function database(engine: Engine, path: string): any[] {
  const chart = new Chart(new App(), 'bench', { namespace: NAMESPACE });
  PatternDefaults.of(chart).set({ strict: false, separatePrograms: false });
  const backup = { store: backupStore(), path, passphrase: STORE_SECRET, suspend: true };
  new ReplicatedDatabase(chart, 'bench', { engine, members: 1, storage: { size: Size.gibibytes(50) }, backup });
  return chart.toJson();
}

/** Applies the objects, and a pod of the backup Job that only waits, so that no time includes the start of a pod. */
export async function startWithJobPod(objects: any[]): Promise<void> {
  const cronJob = objects.find((object) => object.kind === 'CronJob' && object.metadata.name === 'bench-backup');
  const { metadata, spec } = cronJob.spec.jobTemplate.spec.template;
  const containers = [{ ...spec.containers[0], command: ['sleep', 'infinity'] }];
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { ...metadata, name: JOB_POD }, spec: { ...spec, containers, terminationGracePeriodSeconds: 1 } };
  await apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [...objects, pod] }));
  await kubectl(['wait', '--for=condition=Ready', `pod/${JOB_POD}`, '--timeout=300s'], TIMEOUT);
}

/** Copies a program of this folder, and timing.py, to /tmp of a pod. */
export async function install(pod: string, program: string): Promise<void> {
  for (const file of [program, 'timing.py']) {
    await exec(pod, ['sh', '-c', `cat > /tmp/${file}`], { input: readFileSync(join(__dirname, file), 'utf8') });
  }
}

export async function timed(pod: string, command: string[]): Promise<Timing> {
  const output = await exec(pod, command, TIMEOUT);
  return JSON.parse(output.trim().split('\n').pop()!);
}

/** Short runs vary more, so up to 1 GiB, both take three turns, and the medians count. */
export async function inTurns(gibibytes: number, ours: () => Promise<Timing>, yardstick: () => Promise<Timing>): Promise<Comparison> {
  const turns: Comparison[] = [];
  for (let turn = 0; turn < Number(process.env.BENCH_TURNS ?? (gibibytes > 1 ? 1 : 3)); turn++) {
    turns.push({ yardstick: await yardstick(), ours: await ours() });
  }
  const median = (side: keyof Comparison) => turns.map((turn) => turn[side]).sort((a, b) => a.seconds - b.seconds)[Math.floor(turns.length / 2)];
  return { ours: median('ours'), yardstick: median('yardstick') };
}
