import { LIVE, Project, cli, contacted, program, project, running, worldAt } from './given';
import { decodedHistory, encodedHistory } from '../../../lib/cli/releases';
import { folderWith } from '../invoke';

const objects = () => worldAt(LIVE).cluster.objects;
const jobs = () => [...objects().values()].filter(({ kind }) => kind === 'Job').map(({ metadata }) => metadata.uid);

/** Leaves the history as 0.5.0 writes it. */
function forgetVariables(namespace = 'shop-production'): void {
  const { data } = objects().get(`Secret/${namespace}/cdk8s-patterns-deploy`)!;
  data.history = encodedHistory(decodedHistory(data.history).map(({ variables: _, digest: __, ...rest }) => rest));
}

function shallowClone(): Project {
  const folder = folderWith({});
  project.git('clone', '--depth=1', `file://${project.folder}`, folder);
  return new Project(folder);
}

beforeEach(async () => {
  await project.expect('production target --context live');
  project.commit();
});

describe.each([['its record', () => {}], ['a record of 0.5.0', forgetVariables]])('with %s', (_, age) => {
  describe('a deploy without IMAGE, after one with it,', () => {
    beforeEach(async () => {
      await project.expect('IMAGE=acme/api:2 production deploy');
      age();
    });

    test('keeps the image, also the next time, and runs no migration', async () => {
      const before = jobs();
      for (const greeting of ['hi', 'ho']) {
        project.commit(program(1, greeting));
        await project.expect('production diff', 0, 'keeping the image acme/api:2');
        await project.expect('production deploy', 0, 'keeping the image acme/api:2');

        expect([running(), jobs()]).toEqual([`acme/api:2 ${greeting}`, before]);
      }
    });

    test('stops if the program has a new image too, until --reset-image returns to the program', async () => {
      project.commit(program(3));
      await project.expect('production deploy', 2, /IMAGE=acme\/api:2 .*--reset-image/);
      expect(running()).toBe('acme/api:2 hello');

      await project.expect('production deploy --reset-image');
      project.commit(program(1));
      await project.expect('production deploy');
      expect(running()).toBe('acme/api:1 hello');
    });

    test('stops in a clone that lacks the commit of that deploy', async () => {
      project.commit(program(1, 'hi'));

      await shallowClone().expect('production deploy', 2, '--reset-image');
    });

    test('stops for files with the image of the program, and not for those with another', async () => {
      const deploy = (variables = {}) => cli(['deploy', project.synth('production', variables), '--context=live']);

      expect([(await deploy()).code, running()]).toEqual([2, 'acme/api:2 hello']);
      expect([(await deploy({ IMAGE: 'acme/api:3' })).code, running()]).toEqual([0, 'acme/api:3 hello']);
    });
  });

  test('a new image in the program is deployed', async () => {
    await project.expect('production deploy');
    age();
    project.commit(program(2));

    await project.expect('production deploy');
    expect(running()).toBe('acme/api:2 hello');
  });

  describe('rollback', () => {
    beforeEach(async () => {
      await project.expect('production deploy');
      for (const [tag, greeting] of [[2, 'hi'], [3, 'ho']] as const) {
        project.commit(program(1, greeting));
        await project.expect(`IMAGE=acme/api:${tag} production deploy`);
      }
      age();
    });

    test('returns to the image and the settings, runs no migration, and leaves the working tree alone', async () => {
      project.write('main.ts', 'unfinished');
      project.git('add', '.');
      const state = () => [jobs(), project.git('status', '--porcelain', '--ignored'), project.git('reflog')];
      const before = state();
      await project.expect('production history', 0, /To go back to 2: \S+production rollback 2$/);

      await project.expect('IMAGE=acme/api:3 production rollback');
      expect([running(), state()]).toEqual(['acme/api:2 hi', before]);
      await project.expect('production history', 0, /\n\nThe version of 2 is running, since the rollback 4\. .*$/);
      await project.expect('production history 1', 0, /To go back to 1: \S+production rollback 1$/);
      await project.expect('production rollback 1');
      expect([running(), state()]).toEqual(['acme/api:1 hello', before]);
    });

    test('fetches the commit into a shallow clone', async () => {
      await shallowClone().expect('production rollback', 0, 'fetching the commit');

      expect(running()).toBe('acme/api:2 hi');
    });

    test('refuses to run a migration whose Job is gone', async () => {
      [...objects().keys()].filter((id) => id.startsWith('Job/')).forEach((id) => objects().delete(id));

      await project.expect('production rollback', 2, 'would run again');
      expect([running(), jobs()]).toEqual(['acme/api:3 ho', []]);
    });
  });
});

test('a deploy keeps the image of a release that has ended while it was preparing', async () => {
  await project.expect('production deploy');
  const before = new Map(objects());
  await project.expect('IMAGE=acme/api:2 production deploy');
  const after = new Map(objects());
  before.forEach((object, id) => objects().set(id, object));
  project.commit(program(1, 'hi'));
  worldAt(LIVE).calls = [];
  worldAt(LIVE).meanwhile = (call) => call === 'dry run 1' && after.forEach((object, id) => objects().set(id, object));

  await project.expect('production deploy');
  expect(running()).toBe('acme/api:2 hi');
});

describe('rollback', () => {
  test('says what is missing', async () => {
    await project.expect('production deploy');
    await project.expect('production rollback', 2, 'no earlier version');
    await project.expect('production rollback 7', 2, 'no deploy 7');
    project.commit(program(2));
    await project.expect('production deploy');
    const clone = shallowClone();
    clone.git('remote', 'remove', 'origin');

    await clone.expect('production rollback', 2, /lacks the commit.*--revision/);
    expect((await cli(['rollback'])).output).toContain('needs a stage');
  });

  test('returns to an image that wasn\'t committed, and requires the commit of other changes', async () => {
    for (const main of [program(2), program(2, 'hi')]) {
      project.write('main.ts', main);
      await project.expect('production deploy');
    }
    project.commit();
    project.commit(program(3, 'ho'));
    await project.expect('production deploy');

    await project.expect('production rollback', 2, /weren't committed.*rollback 2 --revision COMMIT/);
    await project.expect('production rollback --revision HEAD~');
    expect(running()).toBe('acme/api:2 hi');
    await project.expect('production rollback 1');
    expect(running()).toBe('acme/api:2 hello');
  });

  test('returns to a deploy whose stored variables have an empty one', async () => {
    await project.expect('production deploy');
    project.commit(program(2));
    await project.expect('production deploy');
    const { data } = objects().get('Secret/shop-production/cdk8s-patterns-deploy')!;
    data.history = encodedHistory(decodedHistory(data.history).map((one) => ({ ...one, variables: { HOST: '' } })));

    await project.expect('production rollback');
    expect(running()).toBe('acme/api:1 hello');
  });

  test('gives a preview its host name, or requires it', async () => {
    await project.expect('NAMESPACE=pr-1 HOST=.a IMAGE=acme/api:2 preview deploy --context live');
    await project.expect('NAMESPACE=pr-1 HOST=.a IMAGE=acme/api:3 preview deploy');

    await project.expect('preview rollback -n pr-1');
    expect(running('pr-1')).toBe('acme/api:2 hello.a');
    forgetVariables('pr-1');
    await project.expect('preview rollback -n pr-1', 2, 'set the variable HOST');
  });
});

test('diff compares a stage with that of a git revision, without a cluster', async () => {
  project.commit(program(2));

  await project.expect('production diff HEAD^', 0, /restart.*api|api.*restart/is);
  await project.expect('production diff nowhere', 2, 'a git revision, got \'nowhere\'');

  expect([...contacted]).toEqual([]);
});
