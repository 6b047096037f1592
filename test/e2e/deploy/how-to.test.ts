// @engines postgresql-18
// @needs s3 helm main readme postgresql-17
// @set-up deploy/set-up.ts
import { mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FileSource, Migration, OneOffJob } from '../../../lib';
import { PYTHON } from '../../analysis/status/cases';
import { NAMESPACE, resetNamespaces } from '../helpers/cluster';
import { documentedCommands, runDocumented } from '../helpers/documented-commands';
import { HELM } from '../helm/release';
import { scenario, scenarioIf } from '../helpers/scenario';
import { NO_PROGRAM, Project, UNUSED, worker } from './project';

const project = new Project(NAMESPACE);
const commandsOf = (heading: string): string[] => documentedCommands('how-to/deploy.md', heading);
const type = (...blocks: string[]): Promise<string> => runDocumented([
  `cd ${project.folder}; helm() { command ${HELM} --namespace ${NAMESPACE} "$@"; }`, ...blocks.map((block) => block.replace('--timeout 30m', '--timeout 60s')),
]);
const jobs = async (): Promise<string[]> => (await project.list('jobs')).map(({ metadata }) => metadata.uid).sort();
const version = async (): Promise<string> =>
  (await project.list('deployments'))[0].spec.template.spec.containers[0].env.find(({ name }: any) => name === 'VERSION').value;

function synth(VERSION: string, props = {}): void {
  const job = { image: PYTHON, command: ['echo', VERSION] };
  project.synth((chart) => {
    const app = worker(chart, { env: { VERSION }, files: { '/etc/version': FileSource.text(VERSION) }, ...props });
    new Migration(chart, 'migrate', { ...job, before: [app] }).connectTo(UNUSED);
    new OneOffJob(chart, 'load', job);
  });
}

/** Gives `dist` the layout of `cdk8s synth --format helm`. */
function synthChart(...args: Parameters<typeof synth>): void {
  synth(...args);
  const files = readdirSync(project.dist);
  mkdirSync(join(project.dist, 'templates'));
  files.forEach((name) => renameSync(join(project.dist, name), join(project.dist, 'templates', name)));
  writeFileSync(join(project.dist, 'Chart.yaml'), 'apiVersion: v2\nname: shop\nversion: 1.0.0\n');
}

afterAll(() => project.remove());

scenario('the commands for kubectl and for deploy work one after the other', async () => {
  synth('1');
  await type(...commandsOf('With kubectl'));
  synth('2');

  expect(await type(...commandsOf('With deploy'))).toContain('Deployed.');
  expect(await version()).toBe('2');
});

scenarioIf(HELM !== undefined, 'HELM_PROGRAM isn\'t set', 'Helm rolls back without running an old Job again, and deploy refuses its objects', async () => {
  const [, install, upgrade, rollBack] = commandsOf('With Helm');
  await resetNamespaces();
  synthChart('1');
  await type(install);
  synthChart('2');
  await type(upgrade);
  const ran = await jobs();

  await type(rollBack);
  expect([await version(), await jobs(), ran.length]).toEqual(['1', ran, 4]);

  synthChart('2', NO_PROGRAM);
  await expect(type(upgrade)).rejects.toThrow('has been rolled back');
  expect([await version(), await jobs()]).toEqual(['1', ran]);
  await project.expect(['deploy', 'dist/templates'], 2, /Helm \S+ manages/);
});
