// @engines postgresql-18
// @needs readme
// @set-up deploy/set-up.ts
// @level round
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { PYTHON } from '../../analysis/status/cases';
import { LAST_RELEASE } from '../../released/release';
import { NAMESPACE, kubectl, list, resetNamespaces } from '../helpers/cluster';
import { inRelease } from '../helpers/previous-version';
import { scenario } from '../helpers/scenario';

const PROGRAM = `const { Chart } = require('cdk8s'), lib = require('./lib');
  const app = new lib.PatternApp();
  const chart = new Chart(app, 'shop', { namespace: '${NAMESPACE}' });
  const program = { image: '${PYTHON}', command: ['true'], resources: { cpu: '10m' } };
  new lib.OneOffJob(chart, 'plain', program);
  new lib.OneOffJob(chart, 'indexed', { ...program, completions: 2, indexed: true });
  process.stdout.write(app.synthYaml());`;

const synth = (cwd: string) =>
  execFileSync('node', ['-r', 'ts-node/register/transpile-only', '-e', PROGRAM], { cwd, encoding: 'utf8' });
const uids = async () => [...await list('jobs'), ...await list('pods')].map(({ metadata }) => metadata.uid).sort();

async function applyAndWait(input: string, flags: string[]): Promise<void> {
  await kubectl(['apply', '-f', '-', ...flags], { input });
  await kubectl(['-n', NAMESPACE, 'wait', '--for=condition=Complete', '--timeout=120s', 'jobs', '--all']);
}

describe.each([[[]], [['--server-side']]])('a finished OneOffJob of the last release, applied with %j', (flags) => {
  scenario('is accepted without retries, and doesn\'t run again', async () => {
    await resetNamespaces();
    await applyAndWait(inRelease(LAST_RELEASE, synth), flags);
    const before = await uids();

    await applyAndWait(synth(join(__dirname, '../../..')), flags);

    expect([before.length, await uids()]).toEqual([5, before]);
    expect((await list('jobs')).map(({ spec }) => spec.backoffLimit)).toEqual([0, 0]);
  });
});
