// @engines postgresql-18
// @needs readme test/e2e/tasks/django.image
// @set-up tasks/set-up.ts
import { ON_TERMINAL, print, shows } from '../deploy/project';
import { NAMESPACE, kubectl, waitFor } from '../helpers/cluster';
import { documentedCommands } from '../helpers/documented-commands';
import { Developer } from './developer';
import { site } from './site';

const TASK_SECONDS = 300;
const [production, development] = [new Developer(NAMESPACE), new Developer(`${NAMESPACE}-dev`)];
const GROUPS = 'from django.contrib.auth.models import Group';
const TASK = `${GROUPS}; import time
for i in range(${TASK_SECONDS}): Group.objects.create(name='task %d' % i); time.sleep(1)
print('created', Group.objects.filter(name__startswith='task').count())`;

/** Returns the commands below a heading of the guide, for the namespaces of this test. */
const documented = (heading: string): string => documentedCommands('guide/everyday-tasks.md', heading).join('\n')
  .replace(/shop-production/g, production.namespace).replace(/shop-development/g, development.namespace)
  .replace(/ --context \w+/g, '');

/** A drain of this namespace's pods, which may not take the only member of its database. */
async function drain(node: string): Promise<void> {
  const selector = `--pod-selector=app.kubernetes.io/instance=web,e2e-namespace=${NAMESPACE}`;
  await kubectl(['label', 'pods', '--all', '--overwrite', `e2e-namespace=${NAMESPACE}`]);
  await kubectl(['drain', node, selector, '--delete-emptydir-data', '--timeout=170s'], { seconds: 180 })
    .finally(() => kubectl(['uncordon', node]));
}

const nodesOf = async (component: string): Promise<string[]> =>
  (await production.project.list('pods', `app.kubernetes.io/component=${component}`))
    .filter(({ metadata }) => !metadata.deletionTimestamp).map(({ spec }) => spec.nodeName);

beforeAll(() => Promise.all([production, development].map(async (stage) => {
  await stage.logIn();
  await stage.deploy((chart) => site(chart, 1, stage === production ? 2 : 1));
})));
afterAll(() => Promise.all([production, development].map(({ project }) => project.remove())));

describe('the administrator of a namespace with Django', () => {
  test('opens a console, whose connection inspect names', async () => {
    const running = production.start(['run', 'web', '--', './manage.py', 'shell'], ON_TERMINAL);
    await shows(running, '>>>');

    running.child.stdin!.write(`${GROUPS}; print(Group.objects.create(name='console').name.upper())\n`);
    await shows(running, 'CONSOLE');
    expect(await production.succeeds('cli inspect database')).toMatch(/^Connections: .* run-web-\w+ 1\b/m);
    running.child.stdin!.write('exit(7)\n');

    expect(await running.ended).toMatchObject({ code: 7 });
  });

  test('runs a task of five minutes during a release and a drain, while no request fails', async () => {
    const logs = production.start(['logs', 'web', '--follow', '--tail=1']);
    const task = await production.succeeds('cli run web --detach -- ./manage.py shell -c "$(cat)"', TASK);
    const [ofTask] = await nodesOf('run');

    await production.deploy((chart) => site(chart, 2, 2));
    await drain((await nodesOf('web')).find((node) => node !== ofTask)!);

    expect(await production.succeeds('cli status --wait')).toMatch(/^4 done, 0 waiting, 0 failed$/m);
    expect(await production.project.list('pods', `cdk8s-patterns/run=${task}`))
      .toMatchObject([{ status: { phase: 'Running' } }]);
    expect(await production.succeeds(`cli logs ${task} --follow`)).toContain(`created ${TASK_SECONDS}`);
    const answers = (await production.succeeds('cli logs visitor')).split('\n')
      .map((line) => line.replace(/^\S+ /, ''));
    const since = answers.slice(answers.indexOf('200'));
    expect(new Set(since)).toEqual(new Set(['200']));
    logs.child.kill();
    const pods = new Set(logs.output.match(/^\[web-\S+\]/gm));
    expect(pods.size).toBeGreaterThanOrEqual(5);
    print(`${since.length} requests succeeded, and logs --follow has printed ${pods.size} pods`);
  });

  test('drains the node of a task, which fails and isn\'t repeated', async () => {
    const running = production.start(['run', 'web', '--', 'sh', '-c', 'echo "$0"; sleep 600', 'begun']);
    await shows(running, 'begun');
    const [{ spec }] = (await production.project.list('pods', 'app.kubernetes.io/component=run'))
      .filter(({ status }) => status.phase === 'Running');

    await drain(spec.nodeName);

    expect(await running.ended).toMatchObject({ output: expect.stringContaining('was stopped, and isn\'t repeated') });
    expect(running.child.exitCode).not.toBe(0);
  });

  test('reads the log of the last migration, and runs a command as that migration', async () => {
    expect(await production.succeeds('cli logs migrate')).toMatch(/^(?![^]*Applying)[^]*No migrations to apply/);
    expect(await production.succeeds('cli run migrate -- ./manage.py showmigrations')).toContain('[X] 0001_initial');
  });

  test('copies production into development, where the app then inserts a row', async () => {
    const count = Number(await production.succeeds('cli shell database -- -Atc "select count(*) from auth_group"'));
    const post = 'import urllib.request as u; print(u.urlopen("http://localhost:8080/groups", b"").read().decode())';

    await production.succeeds(documented('Copy production into development'));

    expect(count).toBeGreaterThan(0);
    expect(await development.succeeds(`kubectl exec deploy/web -- python3 -c '${post}'`)).toBe(`${count + 1}`);
  });

  test('dumps and loads with the commands of the guide', async () => {
    await production.succeeds(documented('Dump and load a database'));
  });

  test('gets a URI for a forwarded port', async () => {
    const [forward, uri] = documentedCommands('guide/everyday-tasks.md', 'Connect psql or a GUI from your laptop')
      .map((block) => block.replace(/shop-production/g, NAMESPACE).replace('database-db-app', 'database-db-database'));
    const stop = production.inBackground(forward);
    const script = `psql "$(${uri})" -Atc 'select current_user'`;

    expect(await waitFor('the port', 60, () => production.succeeds(script)).finally(stop)).toBe('database');
  });
});
