import { Size } from 'cdk8s';
import { FileSource, Health } from '../../../lib';
import { summaryOf } from '../../../lib/cli/releases/rules';
import { versionChange, versionOf } from '../../../lib/cli/progress/diagnosis';
import { analyzeUpdate } from '../../../lib/analysis/updates';
import { aDatabase, aMigration, aScheduledJob, aWebApp, aWorker } from '../../given';
import { Build, clusterAfter, manifestsOf } from './given';

const DIGESTS = ['a', 'b'].map((digit) => `sha256:${digit.repeat(64)}`);

const shop = (program = {}, ofWeb = {}, ofDatabase = {}): Build => (chart) => {
  const database = aDatabase(chart, ofDatabase);
  const before = [aWebApp(chart, { ...program, ...ofWeb }), aWorker(chart, program), aScheduledJob(chart, program)];
  [...before, aMigration(chart, { ...program, before })].forEach((client) => client.connectTo(database));
};

function summary(before: Build, after: Build): string[] {
  const [live, manifests] = [clusterAfter(manifestsOf(before)), manifestsOf(after)];
  const report = analyzeUpdate(live.all, manifests);
  const removed = report.objects.filter(({ action }) => action === 'removed').map(({ object }) => object);
  return summaryOf(report, manifests, live.all.filter(({ kind, metadata }) =>
    removed.some((one) => one.kind === kind && one.metadata.name === metadata.name)), live);
}

test.each<[Build, Build, string[]]>([
  [shop(), shop(), []],
  [shop(), shop({ image: 'ghcr.io/acme/api:1.4.3' }),
    ['api, mailer, report: 1.4.2 → 1.4.3', 'migrate runs with 1.4.3']],
  [shop({}, { env: { LOG_LEVEL: 'info', OLD: 'a' } }), shop({}, { env: { LOG_LEVEL: 'debug', NEW: 'b' } }),
    ['api: LOG_LEVEL changes', 'api: OLD is removed', 'api: NEW is added']],
  [shop(), shop({}, {}, { resources: { memory: Size.gibibytes(8) } }), ['orders restarts']],
  [shop(), shop({}, { replicas: 5 }), ['api: 2 → 5 pods']],
  [shop(), shop({}, { command: ['serve'] }), ['api: the command changes']],
  [shop(), shop({}, { resources: { memory: Size.gibibytes(3) } }), ['api: the resources change']],
  [shop(), shop({}, { health: Health.single('/up') }), ['api: the probes change']],
  [shop({}, { files: { '/etc/a': FileSource.text('1') } }), shop({}, { files: { '/etc/a': FileSource.text('2') } }),
    ['api: files or volumes change']],
  [shop({}, { sidecars: [{ name: 'agent', image: 'acme/agent:1' }] }),
    shop({}, { sidecars: [{ name: 'agent', image: 'acme/agent:2' }] }), ['api: agent 1 → 2']],
  [shop({}, { sidecars: [{ name: 'agent', image: 'acme/agent:1' }] }),
    shop({}, { sidecars: [{ name: 'agent', image: 'acme/agent:1', command: ['watch'] }] }),
    ['api: the command of agent changes']],
  [(chart) => aWorker(chart), (chart) => aWebApp(chart), ['api is added with 1.4.2', 'mailer is removed']],
])('the plan begins in plain words (%#)', (before, after, lines) => {
  expect(summary(before, after)).toEqual(lines);
});

test.each([
  ['localhost:5000/api', 'localhost:5000/api:2', 'latest → 2'],
  ['acme/api:1', 'acme/other:1', 'acme/api:1 → acme/other:1'],
  [`api:1@${DIGESTS[0]}`, `api:2@${DIGESTS[1]}`, '1 → 2'],
  [`api:1@${DIGESTS[0]}`, `api:1@${DIGESTS[1]}`, '1@aaaaaaaaaaaa → 1@bbbbbbbbbbbb'],
  [`api@${DIGESTS[0]}`, `api@${DIGESTS[1]}`, '@aaaaaaaaaaaa → @bbbbbbbbbbbb'],
])('%s and %s are distinguished', (before, after, change) => {
  expect(versionChange(before, after)).toBe(change);
});

test('any string has a version', () => {
  expect(['', ':', '@', 'a\nb:1', `api@${DIGESTS[0]}`].map(versionOf))
    .toEqual(['latest', 'latest', 'latest', '1', 'aaaaaaaaaaaa']);
});
