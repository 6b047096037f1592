// @engines postgresql-18
// @needs s3 main readme postgresql-17
// @set-up deploy/set-up.ts
import { Duration } from 'cdk8s';
import { Rollout } from '../../../lib';
import { Build, NO_PROGRAM, ON_TERMINAL, Project, inProject, shows, worker } from './project';

const FIRST: Build = (chart) => [worker(chart), worker(chart, {}, 'old')];
const second = (props = {}): Build => (chart) => [worker(chart, { env: { VERSION: '2' }, ...props }), worker(chart, props, 'new')];
const SLOW = { rollout: Rollout.rolling({ minReady: Duration.seconds(40) }) };

async function killedAt(project: Project, when: string, command: string, nth: number): Promise<void> {
  expect(await project.start(['deploy'], project.killing(`${when} ${command} ${nth}`)).ended).toMatchObject({ code: null });
}

describe('the next deploy finishes', () => {
  test.concurrent.each([
    ['before', 'apply'], ['after', 'apply'], ['before', 'delete'], ['after', 'delete'],
  ])('an update that was killed %s its %s', (when, command) => inProject(`${when}-${command}`, async (project) => {
    await project.synth(FIRST).succeeds();
    await killedAt(project.synth(second()), when, command, 1);

    await project.succeeds();

    expect(await project.names('deployments')).toEqual(['new', 'worker']);
    await project.expect(['deploy'], 0, /^using [^\n]*\nPlan.*Up to date/s);
  }));

  test.concurrent.each([
    ['after', 'apply', 1], ['after', 'apply', 2], ['before', 'delete', 1],
  ])('a failing update that was killed %s its %s number %i', (when, command, nth) => inProject(`back-${command}-${nth}`, async (project) => {
    await project.synth(FIRST).succeeds();
    await killedAt(project.synth(second(NO_PROGRAM)), when, command, nth);

    await project.fails('Failed, and not rolled back');
    await project.synth(FIRST).succeeds();

    expect(await project.names('deployments')).toEqual(['old', 'worker']);
  }));

  test.concurrent('a first deploy that was killed, and prunes its objects', () => inProject('first', async (project) => {
    await killedAt(project.synth(FIRST), 'after', 'apply', 2);

    await project.synth(second()).succeeds();

    expect(await project.names('deployments')).toEqual(['new', 'worker']);
  }));

  test.concurrent('after Ctrl-C and a timeout, which neither roll back nor prune nor leave the lock', () => inProject('interrupt', async (project) => {
    await project.synth(FIRST).succeeds();
    const running = project.synth(second(SLOW)).start(['deploy']);
    await shows(running, 'waiting');

    running.child.kill('SIGINT');

    expect(await running.ended).toEqual({ code: 2, output: expect.stringContaining('repeat the command to finish') });
    expect(await project.expect(['deploy', '--timeout=1s'], 1, 'Still waiting')).not.toContain('has the lock');
    expect(await project.names('deployments')).toEqual(['new', 'old', 'worker']);
    await project.succeeds();
    expect(await project.names('deployments')).toEqual(['new', 'worker']);
  }));
});

test.concurrent('of two at once, one waits, for longer than a lock lasts without renewals', () => inProject('two', async (project) => {
  project.synth(second(SLOW));

  const outputs = await Promise.all([project.succeeds(), project.succeeds()]);

  expect(outputs.map((output) => /has the lock.*Up to date/s.test(output)).sort()).toEqual([false, true]);
}));

test.concurrent('on a terminal, only a deletion needs a yes', () => inProject('terminal', async (project) => {
  expect(await project.synth(FIRST).start(['deploy'], {}, ON_TERMINAL).ended).toMatchObject({ code: 0 });
  project.synth(second());
  for (const [keys, code, remaining] of [['\n', 1, 'old'], ['\x03', 1, 'old'], ['\x04', 1, 'old'], ['y\n', 0, 'new']]) {
    const running = project.start(['deploy'], {}, ON_TERMINAL);
    await shows(running, '[y/N]');

    running.child.stdin!.write(keys);

    expect(await running.ended).toMatchObject({ code });
    expect(await project.names('deployments')).toEqual([remaining, 'worker']);
  }
}));
