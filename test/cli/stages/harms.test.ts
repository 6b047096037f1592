import { setTimeout } from 'timers/promises';
import { LIVE, Project, cli, program, project, running, worldAt } from './given';
import { folderWith } from '../invoke';

const app = () => worldAt(LIVE).cluster.objects.get('Deployment/shop-production/api')!;

beforeEach(async () => {
  await project.expect('production deploy --context live');
  project.commit();
});

describe('after a rollback', () => {
  let bad: string;
  beforeEach(async () => {
    project.commit(program(2, 'hi'));
    bad = project.git('rev-parse', '--short=10', 'HEAD');
    await project.expect('production deploy');
    await project.expect('production rollback', 0, `revert the commit ${bad}`);
  });

  test('a second one stays at the same version', async () => {
    await project.expect('production rollback', 0, /repeats the last rollback.*Up to date/s);

    expect(running()).toBe('acme/api:1 hello');
  });

  test.each([['its commit', program(2, 'hi')], ['its image', program(2, 'ho')]])(
    'a deploy of %s stops, until that is allowed', async (_, main) => {
      project.commit(main);
      await project.expect('production deploy', 2, /the deploy 2, which the rollback 3.*--allow rolled-back-version$/);
      expect(running()).toBe('acme/api:1 hello');

      await project.expect('production deploy --allow rolled-back-version');
      expect(running()).toMatch('acme/api:2');
    });

  test.each([['revert', program(1)], ['correction', program(3, 'hi')]])('a %s has no prompt', async (_, main) => {
    project.commit(main);

    await project.expect('production deploy', 0, /^(?!.*(warning|allow))/s);
  });
});

test('a setting that was rolled back doesn\'t return with an unrelated commit, but with its correction', async () => {
  const unrelated = (greeting: string) => program(1, greeting).replace('HOST = \'\'', 'HOST = \'!\'');
  project.commit(program(1, 'bad'));
  await project.expect('production deploy');
  await project.expect('production rollback');

  project.commit(unrelated('bad'));
  await project.expect('production deploy', 2, '--allow rolled-back-version');
  project.commit(unrelated('good'));
  await project.expect('production deploy');
  expect(running()).toBe('acme/api:1 good!');
});

describe('a checkout that is older than what runs', () => {
  beforeEach(async () => {
    // git records times in seconds
    await setTimeout(1000);
    project.commit(program(2));
    await project.expect('production deploy');
    project.git('reset', '--hard', 'HEAD^');
  });

  test('stops, until that is allowed', async () => {
    await project.expect('production deploy', 2, /this checkout lacks.*--allow older-checkout$/);
    expect(running()).toBe('acme/api:2 hello');

    await project.expect('production deploy --allow older-checkout');
  });

  test('stops in a shallow clone, as when CI repeats an old run', async () => {
    const folder = folderWith({});
    project.git('clone', '--depth=1', `file://${project.folder}`, folder);

    await new Project(folder).expect('production deploy', 2, '--allow older-checkout');
  });
});

test('a deploy starts no app that was stopped manually, also after a yes, until that is allowed', async () => {
  const { replicas } = app().spec;
  app().spec = { ...app().spec, replicas: 0 };

  expect(await project.type('production deploy --yes', { confirm: async () => true }))
    .toEqual({ code: 1, output: expect.stringMatching(/--allow stopped-app-starts$/) });
  expect(app().spec.replicas).toBe(0);
  await project.expect('production deploy --allow stopped-app-starts');
  expect(app().spec.replicas).toBe(replicas);
});

test('a deploy of files stops if they go to another namespace than that of --namespace', async () => {
  const { code, output } = await cli(['deploy', project.synth('production'), '--context=live', '-n', 'test']);

  expect([code, output]).toEqual([2, expect.stringMatching(/--allow other-namespace$/)]);
});
