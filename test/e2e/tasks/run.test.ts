// @engines postgresql-18
// @needs readme
// @set-up tasks/set-up.ts
import { Chart } from 'cdk8s';
import { ON_TERMINAL, shows, web, worker } from '../deploy/project';
import { NAMESPACE, waitFor } from '../helpers/cluster';
import { Developer } from './developer';

const [developer, neighbour] = [new Developer(NAMESPACE), new Developer(`${NAMESPACE}-other`)];
const { project } = developer;
const OF_TASKS = ['jobs,pods,networkpolicies', 'cdk8s-patterns/run'] as const;
const REACH = `import socket, sys
for host in sys.argv[1:]:
    try: socket.create_connection((host, 80), 5); print(host)
    except TimeoutError: pass`;

const leavesNothing = (seconds = 60): Promise<boolean> => waitFor('the objects of tasks to be gone', seconds,
  async () => [...await project.list(...OF_TASKS), ...await neighbour.project.list(...OF_TASKS)].length === 0);

beforeAll(async () => {
  await developer.logIn();
  await neighbour.logIn();
  await developer.deploy((chart) => {
    const client = worker(chart, { replicas: 1, env: { 'spring.profile': 'it\'s' } });
    client.connectTo(web(chart, { replicas: 1 }));
    const other = new Chart(chart.node.root, 'other', { namespace: neighbour.namespace });
    client.connectTo(web(other, { replicas: 1 }), { name: 'other' });
  });
});
afterEach(() => leavesNothing());
afterAll(() => Promise.all([project.remove(), neighbour.project.remove()]));

describe('run', () => {
  test('passes on arguments, variables, bytes, both streams and the exit code', async () => {
    const program = 'import os, sys; print(sys.argv[1:], os.environ["spring.profile"], file=sys.stderr); '
      + 'import shutil; shutil.copyfileobj(sys.stdin.buffer, sys.stdout.buffer); sys.exit(3)';

    const { stdout, stderr } = await developer.sh(`head -c 30000000 /dev/urandom > in
      cli run worker -- python3 -c '${program}' '$(HOME) $$' '' --help < in > out || echo $?; cmp in out && echo same`);

    expect(stdout).toBe('3\nsame\n');
    expect(stderr).toContain('[\'$(HOME) $$\', \'\', \'--help\'] it\'s');
  });

  test('reaches what the app reaches, also in another namespace, and nothing more', async () => {
    const reached = (name: string): Promise<string> =>
      developer.succeeds(`cli run ${name} -- python3 - web web.${neighbour.namespace}`, REACH);

    expect(await reached('worker')).toBe(`web\nweb.${neighbour.namespace}`);
    expect(await reached('web')).toBe('');
  });

  test('has the memory of its option, and names it when that runs out', async () => {
    const allocate = (memory: string) =>
      developer.sh(`cli run worker --memory ${memory} -- python3 -c 'b"a" * 400_000_000'`);

    expect(await allocate('64Mi'))
      .toMatchObject({ code: 137, stderr: expect.stringContaining('raise it with --memory') });
    expect(await allocate('1Gi')).toMatchObject({ code: 0 });
  });

  test('is no endpoint and no pod of the budget, and ends at its time limit after the command was killed', async () => {
    const running = developer.start(['run', 'web', '--timeout=40s', '--', 'sh', '-c', 'echo "$0"; sleep 600', 'begun']);
    await shows(running, 'begun');

    running.child.kill('SIGKILL');

    expect(await project.list('pods', OF_TASKS[1])).toMatchObject([{ status: { phase: 'Running' } }]);
    expect((await project.list('endpointslices')).flatMap(({ endpoints }) => endpoints)).toHaveLength(1);
    expect(await developer.succeeds('cli deploy 2>&1')).toMatch(/^(?![^]*run-web)[^]*Up to date/);
    await leavesNothing(150);
  });

  test('continues after a lost terminal, until the printed command stops it', async () => {
    const script = 'echo "$0"; sleep 8; echo later; sleep 600';
    const running = developer.start(['run', 'worker', '--', 'sh', '-c', script, 'begun']);
    await shows(running, 'begun');

    running.child.kill('SIGHUP');

    const [, follow, stop] = /follow it: (.*) --follow.*\nstop it: (.*)/.exec((await running.ended).output)!;
    await waitFor('the next line', 60, async () => (await developer.succeeds(follow)).includes('later'));
    await developer.succeeds(stop);
  });

  test.each([['a terminal', ON_TERMINAL], ['a pipe', []]])('stops at Ctrl-C on %s', async (_, wrapper) => {
    const running = developer.start(['run', 'worker', '--', 'sh', '-c', 'echo "$0"; exec sleep 600', 'begun'], wrapper);
    await shows(running, 'begun');

    if (wrapper.length > 0) running.child.stdin!.write('\x03');
    else running.child.kill('SIGINT');

    expect(await running.ended).toMatchObject({ code: 130 });
  });

  test('names a program that the image lacks, and a quota that rejects the pod', async () => {
    expect(await developer.sh('cli run worker -- no-program')).toMatchObject({ code: 127 });
    expect(await developer.sh('cli run worker --detach -- no-program'))
      .toMatchObject({ code: 2, stderr: expect.stringContaining('can\'t start') });
    await project.kubectl('create', 'quota', 'full', '--hard=pods=1');

    expect(await developer.sh('cli run worker -- true').finally(() => project.kubectl('delete', 'quota', 'full')))
      .toMatchObject({ code: 2, stderr: expect.stringContaining('quota') });
  });
});

describe('logs', () => {
  test('has the run that crashed', async () => {
    const command = ['sh', '-c', '[ -e /tmp/ran ] && exec sleep 600; : > /tmp/ran; echo "last words"; exit 4'];
    project.synth((chart) => worker(chart, { replicas: 1, command }, 'crashing'), 'crashing');
    await developer.succeeds('kubectl apply -f dist');
    await waitFor('the restart', 120, async () =>
      (await project.list('pods', 'app.kubernetes.io/instance=crashing'))[0]
        .status.containerStatuses[0].restartCount > 0);

    expect(await developer.sh('cli logs crashing')).toMatchObject({
      stdout: expect.stringMatching(/^\[crashing-\S+\] last words\n$/), stderr: expect.stringContaining('exit code 4'),
    });
  });
});
