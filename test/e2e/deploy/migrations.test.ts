// @engines postgresql-18
// @needs main readme
// @set-up deploy/set-up.ts
import { Chart, Duration, Size } from 'cdk8s';
import { k8s } from 'cdk8s-plus-28';
import {
  AppSecret, DatabaseEngine, EnvFrom, ImagePullPolicy, Migration, MigrationProps, PostgresImage, PostgresVersion,
  ReplicatedDatabase,
} from '../../../lib';
import { statusesOf } from '../../../lib/cli/progress/diagnosis';
import { NAMESPACE, sleep, tryKubectl, waitFor } from '../helpers/cluster';
import { runDocumented } from '../helpers/documented-commands';
import { scenario } from '../helpers/scenario';
import { Build, Project, print, shows, web, worker } from './project';

const PSQL_IMAGE = PostgresImage.percona(PostgresVersion.V18).options.image;
const TAGS = ['3.13.9-alpine3.22', '3.13.18-alpine3.24'];
/** From the error of the command to the end of the rollback. */
const FAILURE_SECONDS = 30;
/** Longer than the first two back-offs of a Job. */
const RETRY_SECONDS = 35;
const project = new Project(NAMESPACE);

/** The migration notes its run in a table, and continues with the script. */
function synth(name: string, script = '', props: Partial<MigrationProps> = {}, add?: Build): Project {
  return project.synth((chart) => {
    const engine = DatabaseEngine.postgresql({ version: PostgresVersion.V18 });
    const database = new ReplicatedDatabase(chart, 'db',
      { engine, resources: { cpu: '100m' }, storage: { size: Size.gibibytes(5) } });
    const image = `docker.io/library/python:${TAGS[Number(name !== 'first')]}`;
    const program = { image, envFrom: [EnvFrom.secret(AppSecret.existing('settings', ['SECRET_KEY']))] };
    const note = 'create table if not exists runs (at timestamptz default now(), name text); insert into runs (name)';
    const command = ['sh', '-ec', `note() { psql "$URI" -qc "${note} values ('$1')"; }; note ${name}; ${script}`];
    new Migration(chart, 'migrate', {
      image: PSQL_IMAGE, command, before: [web(chart, program), worker(chart, program)],
      lifecycle: { shutdownTimeout: Duration.seconds(1) }, resources: { cpu: '20m' }, ...props,
    }).connectTo(database, { env: { URI: 'uri' } });
    add?.(chart);
  });
}

async function runsOf(pattern: string): Promise<string[]> {
  const query = `select name from runs where name ~ '${pattern}' order by at`;
  const output = await project.expect(['shell', 'db', '-n', NAMESPACE, '--', '-Atc', query], 0, '');
  return output.split('\n').filter((line) => new RegExp(`^(${pattern})\\S*$`).test(line));
}

const activePod = (container: string): Promise<string> => waitFor(`a running ${container}`, 120, async () =>
  (await project.list('pods', 'app.kubernetes.io/instance=migrate')).find((pod) => !pod.metadata.deletionTimestamp
    && statusesOf(pod).some(({ name, state }) => name === container && state.running))?.metadata.name);

async function interruptAt(text: string): Promise<void> {
  const running = project.start(['deploy']);
  await shows(running, text);
  running.child.kill('SIGINT');
  expect((await running.ended).code).toBe(2);
}

afterAll(() => project.remove());

scenario('with kubectl, the only attempt waits for a new database, also after the loss of a waiting pod', async () => {
  await project.kubectl('create', 'secret', 'generic', 'settings', '--from-literal=SECRET_KEY=old');
  await project.kubectl('apply', '-f', synth('first').dist);
  await project.kubectl('delete', 'pod', await activePod('await-servers'));

  await project.expect(['status', 'dist', '--wait'], 0, '0 waiting');
  expect(await runsOf('first')).toEqual(['first']);
  await project.succeeds();
});

scenario('a release names its versions, and shows the log of its migration as it is written', async () => {
  const running = synth('slow', 'echo step 1; sleep 80; echo step 2').start(['deploy']);
  await shows(running, 'migrate | step 1');
  expect(running.output).not.toContain('step 2');

  const { code, output } = await running.ended;
  print(output);
  expect(code).toBe(0);
  expect(output).toContain(`\nweb, worker: ${TAGS.join(' → ')}\n`);
  expect(output.match(/step \d|still waiting for migrate|AFTER_/g))
    .toEqual(['step 1', 'still waiting for migrate', 'step 2']);
});

scenario('a command that fails has run once, and its error ends the release', async () => {
  const running = synth('faulty', 'psql "$URI" -c "select 1 / 0"').start(['deploy']);
  await shows(running, 'division by zero');
  const failedAt = Date.now();

  const { code, output } = await running.ended;
  const seconds = (Date.now() - failedAt) / 1000;
  print(`${output}\nthe release has ended ${seconds.toFixed(0)} s after the error`);
  expect([code, output.match(/division by zero|has failed|rolled back/g)])
    .toEqual([1, ['division by zero', 'has failed', 'rolled back']]);
  expect(seconds).toBeLessThan(FAILURE_SECONDS);
  expect(await runsOf('faulty')).toEqual(['faulty']);
});

scenario('a command whose pod is deleted doesn\'t start again', async () => {
  const running = synth('evicted', 'echo started; sleep 300').start(['deploy']);
  await shows(running, 'migrate | started');
  await project.kubectl('delete', 'pod', await activePod('migrate'), '--force', '--grace-period=0');

  expect((await running.ended).code).toBe(1);
  expect(await runsOf('evicted')).toEqual(['evicted']);
});

scenario('a pod that is deleted while it waits for its image is replaced', async () => {
  const known = await project.names('pods');
  const pulling = (): Promise<string> => waitFor('a pod without its image', 120, async () =>
    (await project.list('pods')).find(({ metadata, status }) => !known.includes(metadata.name)
      && JSON.stringify(status).includes('ErrImageNeverPull'))?.metadata.name);
  synth('missing', '', { image: 'missing.invalid/app:1', imagePull: { policy: ImagePullPolicy.NEVER } });
  await project.kubectl('apply', '-f', project.dist, '--selector=app.kubernetes.io/instance=migrate');

  known.push(await pulling());
  await project.kubectl('delete', 'pod', known.at(-1)!);
  await pulling();

  expect(await synth('found').succeeds()).toContain('is replaced, and gets no further attempt');
});

scenario('a faulty version with retries never starts again after Ctrl-C and a correction', async () => {
  synth('retried', 'echo it fails; exit 1', { retries: 6 });
  await interruptAt('migrate | it fails');

  await synth('corrected').succeeds();
  await sleep(RETRY_SECONDS);
  expect((await runsOf('retried|corrected')).join()).toMatch(/^(retried,)+corrected$/);
});

scenario('the next version starts after the end of a running command, which gets no retry', async () => {
  synth('long', 'echo started; sleep 90; note long-end; exit 1', { retries: 6 });
  await interruptAt('migrate | started');

  expect(await synth('next').succeeds()).toContain('the apply waits for its end');
  expect(await runsOf('long|next')).toEqual(['long', 'long-end', 'next']);
});

scenario('a quota with room for one more pod of each app is enough', async () => {
  const pods = await waitFor('no terminating pod', 60, async () => {
    const all = (await project.list('pods')).filter(({ status }) => !['Failed', 'Succeeded'].includes(status.phase));
    return all.every(({ metadata }) => !metadata.deletionTimestamp) && all.length;
  });
  const hard = { pods: k8s.Quantity.fromNumber(pods + 2) };
  const quota = (chart: Chart): unknown => new k8s.KubeResourceQuota(chart, 'quota', { spec: { hard } });
  await synth('next', '', {}, quota).succeeds();

  await synth('tight', '', {}, quota).succeeds();
  await tryKubectl(['delete', 'resourcequota', '--all']);
});

scenario('after a manual change of a Secret, deploy names the pods, and their restart ends that', async () => {
  await synth('tight').succeeds();
  const patch = JSON.stringify({ stringData: { SECRET_KEY: 'a "new" value' } });
  await project.kubectl('patch', 'secret', 'settings', `--patch=${patch}`);

  const notice = /old values: web-\S+, worker-\S+\nTo restart them: (.*)\nUp to date/;
  const [, restart] = notice.exec(await project.succeeds())!;
  await runDocumented([restart]);
  expect(await project.succeeds()).not.toContain('old values');
  expect(await project.kubectl('exec', 'deployment/worker', '--', 'printenv', 'SECRET_KEY')).toBe('a "new" value\n');
});

scenario('the history has each deploy with its user and result', async () => {
  const user = await project.kubectl('auth', 'whoami', '--output=jsonpath={.status.userInfo.username}');
  const output = await project.expect(['history', '-n', NAMESPACE], 0, 'To go back to');

  print(output);
  ['deployed', 'rolled back', 'stopped'].forEach((result) => expect(output).toMatch(RegExp(`${user} .* ${result} `)));
});
