// @engines postgresql-18
// @needs test/e2e/status/servers.image main readme postgresql-17
// @set-up status/set-up.ts
// With E2E_RECORD=1, this renews the recordings of test/analysis/status.
import { Snapshot, Status, statusesOf } from '../../../lib/cli/progress/diagnosis';
import { ClusterReader, Kubectl } from '../../../lib/cli';
import { StatusReader } from '../../../lib/cli/progress/reader';
import { reportOf } from '../../../lib/cli/progress/text';
import { FAULTS, WAITS, manifestsOf } from '../../analysis/status/cases';
import { writeRecording } from '../../analysis/status/recording';
import { NAMESPACE, apply, kubectl, sleep } from '../helpers/cluster';
import { startRegistry } from './registry';

const AIM_SECONDS = 30;
const TIMEOUT_SECONDS = 300;
const BEGAN = Date.now();
/** The reasons of the Events that are signs of a cause. Any start has others, such as a first probe that is too early. */
const SIGNS: { [cause: string]: RegExp } = { 'evicted': /Evicted/, 'crash': /BackOff/, 'out-of-memory': /BackOff/, 'unschedulable': /FailedScheduling/ };

let registryNode: string;

beforeAll(async () => {
  jest.spyOn(console, 'warn').mockImplementation();
  registryNode = await startRegistry();
});

async function inNamespace(name: string, body: (namespace: string) => Promise<void>) {
  const namespace = `${NAMESPACE}-${name}`;
  await kubectl(['create', 'namespace', namespace]);
  try {
    await body(namespace);
  } finally {
    await kubectl(['delete', 'namespace', namespace, '--wait=false']);
  }
}

/** Applies the objects, and reads their status until the condition holds. */
async function watch(namespace: string, declared: any[], until: (status: Status) => boolean) {
  await apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items: declared }), '-n', namespace);
  const client = new Kubectl({}, () => {});
  const reader = new StatusReader(client, { namespaces: [namespace], declared, withLogs: true }, await ClusterReader.open(client));
  const since = Date.now();
  const read = async () => ({ ...await reader.read(since), shownAt: Date.now() });
  const readings = [await read()];
  while (!until(readings.at(-1)!.status)) {
    if (Date.now() - since > TIMEOUT_SECONDS * 1000) throw new Error(reportOf(readings.at(-1)!.status, Date.now()).join('\n'));
    await sleep(3);
    readings.push(await read());
  }
  return readings;
}

/** The time of the first warning or crash that Kubernetes reports for the construct. */
function firstSign(snapshots: Snapshot[], cause: string) {
  // an app that doesn't listen yet has rejected nothing
  const isSign = ({ reason, message }: any) =>
    (SIGNS[cause] ?? /./).test(reason) && !(cause === 'probe-rejected' && /connection refused/.test(message));
  const objects = snapshots.flatMap(({ live }) => live).filter(({ metadata }) => /^(data-)?app\b/.test(metadata.name));
  const warnings = objects.filter((one) => one.type === 'Warning' && isSign(one)).map((one) => one.firstTimestamp ?? one.eventTime);
  const ends = objects.flatMap(statusesOf)
    .flatMap(({ state, lastState }) => (lastState.terminated ?? state.terminated)?.finishedAt ?? []);
  // the scheduler can write an Event of an earlier run into the new namespace
  return Math.min(...[...warnings, ...ends].map(Date.parse).filter((time) => time >= BEGAN));
}

const diagnosesOf = ({ constructs }: Status) => constructs.flatMap(({ diagnoses }) => diagnoses);
const isOver = ({ state }: Status) => state !== 'waiting';
const reportOfLast = (readings: { status: Status }[]) => reportOf(readings.at(-1)!.status, Date.now()).join('\n');

test.concurrent.each(Object.entries(FAULTS))('names the prop for the fault %s', (name, { build, cause, prop, paste, waits, isLate }) =>
  inNamespace(name, async (namespace) => {
    const namesProp = (status: Status) =>
      diagnosesOf(status).some((one) => one.cause === cause && one.solutions?.find((solution) => solution.prop)?.prop === prop);
    const readings = await watch(namespace, manifestsOf(build, namespace, '', registryNode), (status) =>
      status.state === 'failed' || (waits === true && namesProp(status)));
    const snapshots = readings.map(({ snapshot }) => snapshot);
    const sign = firstSign(snapshots, cause);
    const [named, ended] = [readings.find(({ status }) => namesProp(status)), readings.at(-1)]
      .map((reading) => Math.max(0, Math.round(((reading?.shownAt ?? NaN) - sign) / 1000)));
    process.stdout.write(`e2e status: ${name}: ${prop} after ${named} s${waits ? '' : `, failed after ${ended} s`}\n${reportOfLast(readings)}\n`);
    if (process.env.E2E_RECORD) writeRecording(name, snapshots.slice(-1));

    expect(namesProp(readings.at(-1)!.status)).toBe(true);
    expect(named).toBeLessThanOrEqual(isLate ? TIMEOUT_SECONDS : AIM_SECONDS);
    if (paste !== undefined) {
      expect(reportOfLast(readings)).toContain(paste);
      expect(reportOfLast(await watch(namespace, manifestsOf(build, namespace, paste), isOver))).not.toMatch(/failed|waiting/);
    }
  }));

// one at a time, because a reading on a busy machine can take longer than a wait lasts
test.each(Object.entries(WAITS))('reports no failure for the wait %s', (name, { build, cause }) =>
  inNamespace(name, async (namespace) => {
    const readings = await watch(namespace, manifestsOf(build, namespace), isOver);
    process.stdout.write(`e2e status: ${name}: ${readings.length} readings\n${reportOfLast(readings)}\n`);
    if (process.env.E2E_RECORD) writeRecording(name, readings.map(({ snapshot }) => snapshot));

    expect(readings.at(-1)!.status.state).toBe('done');
    expect(readings.flatMap(({ status }) => diagnosesOf(status)).map((one) => one.cause)).toContain(cause);
  }));
