// @engines postgresql-18
// @needs build s3 traefik-definitions monitoring-definitions readme
// @set-up recipes/set-up.ts
import { NAMESPACE, find, list, waitFor } from '../helpers/cluster';
import { documentedCommands } from '../helpers/documented-commands';
import { print, scenario } from '../helpers/scenario';
import { CONTEXT, SmallProject } from './small-project';

const project = new SmallProject();
const blocks = (heading: string): string[] => documentedCommands('guide/everyday-tasks.md', heading)
  .map((block) => project.withStoreKeys(block).replace(/myapp/g, NAMESPACE).replace('--context production',
    `--context ${CONTEXT}`));
const podsOf = async (name: string): Promise<string[]> =>
  (await list('pods', `app.kubernetes.io/instance=${name}`, '-n', project.namespace))
    .filter(({ metadata }) => !metadata.deletionTimestamp).map(({ metadata }) => metadata.name);
const status = (): Promise<string> => project.type('bin/production status');

describe('the secrets of a stage', () => {
  scenario('are named by the plan while they are missing, and need no kubectl', async () => {
    const { code, output } = await project.attempt(`bin/production deploy --context ${CONTEXT}`);

    expect([code, await find(`namespace/${project.namespace}`)]).toEqual([1, undefined]);
    expect(output).toContain('bin/production secrets set SECRET_KEY');
    expect(output).toContain('secrets set access-key-id passphrase secret-access-key --secret backups');
    await project.deploy();
  });

  scenario('arrive byte for byte, and restart only their readers', async () => {
    const [web, database] = [await podsOf('web'), await podsOf('database')];

    const output = await project.type(`printf 'a "b" $c\\n' | bin/production secrets set STRIPE_KEY`);

    expect([output.includes('$c'), await project.variable('STRIPE_KEY')]).toEqual([false, 'a "b" $c']);
    expect((await podsOf('web')).filter((pod) => web.includes(pod))).toEqual([]);
    expect(await podsOf('database')).toEqual(database);
    expect(await project.type('bin/production deploy')).toMatch(/^(?![^]*old values)[^]*Up to date/);
  });

  scenario('show the pods that still have a removed key, until the command is repeated', async () => {
    expect(await project.type('bin/production secrets get STRIPE_KEY')).toContain('a "b" $c');
    await project.type('bin/production secrets unset STRIPE_KEY --no-restart');
    expect(await project.type('bin/production secrets list'))
      .toMatch(/SECRET_KEY .* set\n.*STRIPE_KEY .* old value in /);

    await project.type('bin/production secrets unset STRIPE_KEY');

    expect(await project.variable('STRIPE_KEY')).toBe('');
  });

  scenario('get their previous values back if the apps fail', async () => {
    const before = await project.variable('SECRET_KEY');

    const line = `printf 'BROKEN=1\\nSECRET_KEY=new' | bin/production secrets set --from-env-file -`;
    const { code, output } = await project.attempt(line);
    await project.type(/bin\/production secrets undo/.exec(output)![0]);

    expect([code, await project.variable('SECRET_KEY')]).toEqual([1, before]);
    expect(await find('secret/settings-previous-values', '-n', project.namespace)).toBeUndefined();
  });

  scenario('keep the passphrase, and the user of the database', async () => {
    for (const [line, message] of [
      ['set passphrase --generate --replace --secret backups', 'encrypts the backups of database'],
      ['set username --generate --replace --secret database-db-app', 'is written by'],
    ]) {
      expect(await project.attempt(`bin/production secrets ${line}`))
        .toEqual({ code: 2, output: expect.stringContaining(message) });
    }
  });
});

describe('the everyday tasks', () => {
  scenario('list a task with its memory, and stop it', async () => {
    await project.type('bin/production run worker --detach -- sleep 600');

    const shown = await waitFor('metrics', 120, async () =>
      /run-worker-\w+ +task +sleep +\w+ ago +\d+\/512Mi +(.*)/.exec(await status()));

    print('operations', shown.input);
    await project.type(shown[1]);
    expect(await status()).not.toContain('run-worker');
  });

  scenario('run the command of a job, and one that ignores its input', async () => {
    expect(await project.type('bin/production run nightly')).toContain('night of verify-full\n');
    for (let i = 0; i < 6; i++) {
      expect(await project.attempt('set +o pipefail; yes | bin/production run web -- head -1'))
        .toEqual({ code: 0, output: expect.stringMatching(/\ny\n$/) });
    }
    expect(await project.attempt('bin/production run web -- rails'))
      .toEqual({ code: 127, output: expect.stringContaining('launcher') });
  });

  scenario('add workers, and restart an app', async () => {
    const web = await podsOf('web');

    await project.type([...blocks('Add workers for an hour'), ...blocks('Restart an app')].join(''));

    expect([(await podsOf('worker')).length, (await podsOf('web')).filter((pod) => web.includes(pod))])
      .toEqual([6, []]);
  });

  scenario('take a maintenance window', async () => {
    const [begin, end] = blocks('Take a maintenance window');

    await project.type(`${begin} bin/production status --wait`);
    expect(await status()).toMatch(/nightly .*suspended[^]*web .*scaled to zero/);
    await project.type(end);

    expect(await status()).not.toMatch(/suspended|scaled to zero/);
    expect(await podsOf('web')).toHaveLength(2);
  });

  scenario('give the app a bucket', async () => {
    project.edit('deploy/main.ts', ['// clients.forEach', 'clients.forEach'],
      ['...stage.env', `$&, BUCKET: 'uploads'`]);

    await project.type(blocks('Keep uploads in a bucket')[0]);

    expect([await project.variable('BUCKET'), await project.variable('AWS_SECRET_ACCESS_KEY')])
      .toEqual(['uploads', expect.stringMatching(/./)]);
  });

  scenario('add staging, and remove it', async () => {
    project.edit('deploy/stages.ts', ['// staging:', 'staging:']);
    await project.type(blocks('Add staging')[0]);
    const [{ spec }] = await list('pods', 'app.kubernetes.io/component=database', '-n', `${NAMESPACE}-staging`);
    expect([spec.priority, await project.type('ls snapshots | grep -c staging')]).toEqual([100, '1\n']);

    await project.type(blocks('Remove a stage')[0]);

    expect(await project.type('bin/production deploy')).toMatch(/^(?![^]*staging)[^]*Up to date/);
  });

  scenario('offer another path to a stage that has lost its passphrase', async () => {
    const commands = blocks('Add staging')[0].replace('bin/staging deploy', '$& --timeout 90s');

    expect((await project.attempt(commands)).output).toMatch(/another passphrase[^]*start in a new path/);
  });
});
