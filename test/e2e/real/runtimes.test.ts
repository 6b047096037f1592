// @engines postgresql-18
// @needs test/e2e/real/runtimes.image test/e2e/status/servers.image main readme postgresql-17
// @set-up real/set-up.ts
import { Chart, Size } from 'cdk8s';
import {
  Migration, OneOffJob, Peer, ProgramProps, RandomSecret, SecretFormat, Variable, Volume, Worker,
} from '../../../lib';
import { NAMESPACE, apply, exec, get, kubectl, list, waitFor } from '../helpers/cluster';
import { newApp } from '../helpers/new-app';

const SECONDS = 300;
const IMAGES = {
  python: 'python:3.13-slim', ruby: 'ruby:3.4-slim', java: 'eclipse-temurin:21-jdk', node: 'node:22-slim', php: 'php:8.4-cli',
  git: 'buildpack-deps:trixie-scm',
};
type Runtime = keyof typeof IMAGES;

const imageOf = (runtime: Runtime) => `docker.io/library/${IMAGES[runtime]}`;
const sh = (script: string): string[] => ['sh', '-c', script];
const RUBY_TEMPFILE = 'ruby -rtempfile -e \'Tempfile.create { |file| print File.dirname(file.path) }\'';
const JAVA = 'class A { public static void main(String[] a) throws Exception { System.out.print(System.getProperty("user.name") + " "'
  + ' + System.getProperty("user.home") + " " + java.io.File.createTempFile("abc", null).getParent()); } }';

/** Scripts for the default pod, with their output. */
const NEEDS: { [runtime in Runtime]: [need: string, script: string, output: string][] } = {
  python: [
    ['temporary files', 'python3 -c "import tempfile; print(tempfile.gettempdir())"', '/tmp'],
    ['its user', 'python3 -c "import getpass, os, pwd; print(getpass.getuser(), pwd.getpwuid(os.getuid()).pw_dir)"', 'app /tmp'],
    ['a cache', 'mkdir -p "`python3 -m pip cache dir`" && ls ~/.cache', 'pip'],
    ['semaphores', 'python3 -c "import multiprocessing; multiprocessing.Lock()"', ''],
  ],
  ruby: [
    ['temporary files, without a warning', `${RUBY_TEMPFILE} 2>&1`, '/dev/shm'],
    ['its user', 'ruby -retc -e \'print Etc.getpwuid.name, " ", Dir.home\'', 'app /tmp'],
    ['Bundler', 'mkdir /tmp/a && cd /tmp/a && touch Gemfile && bundle install --local > /dev/null 2>&1 && ls', 'Gemfile\nGemfile.lock'],
  ],
  java: [['its user, home and temporary files', `cd /tmp && echo '${JAVA}' > A.java && java A.java`, 'app /tmp /tmp']],
  node: [
    ['its user, home and temporary files', 'node -p "[os.userInfo().username, os.homedir(), os.tmpdir()].join()"', 'app,/tmp,/tmp'],
    ['a cache', 'npm cache verify > /dev/null && ls -d ~/.npm', '/tmp/.npm'],
  ],
  php: [
    ['temporary files', 'php -r \'echo dirname(tempnam("", "a"));\'', '/tmp'],
    ['its user', 'php -r \'echo posix_getpwuid(posix_geteuid())["name"];\'', 'app'],
  ],
  git: [
    ['a commit', 'git config --global user.email a@example.com && git config --global user.name a && git init -q /tmp/a '
      + '&& git -C /tmp/a commit -q --allow-empty -m a && git clone -q /tmp/a /tmp/b && git -C /tmp/b log --format=%s', 'a'],
    ['ssh', 'mkdir ~/.ssh && ssh-keygen -q -t ed25519 -N "" -f ~/.ssh/id_ed25519 && ssh -G example.com | grep "^user "', 'user app'],
    ['whoami', 'whoami', 'app'],
  ],
};

async function deploy<T>(build: (chart: Chart) => T): Promise<T> {
  const app = newApp();
  const built = build(new Chart(app, 'runtimes', { namespace: NAMESPACE }));
  await apply(app.synthYaml());
  return built;
}

const aWorker = (chart: Chart, props: ProgramProps) => new Worker(chart, 'runtime', { replicas: 1, ...props });
const idle = (runtime: Runtime): ProgramProps => ({ image: imageOf(runtime), command: sh('trap exit TERM; sleep 3600 & wait') });
const run = async (script: string) => (await exec('deployment/runtime', sh(script), { container: 'runtime' })).trim();

async function start(build: (chart: Chart) => unknown): Promise<void> {
  await kubectl(['delete', 'deployment/runtime', '--ignore-not-found', '--cascade=foreground']);
  await deploy(build);
  await waitFor('a ready pod', SECONDS, async () => (await get('deployment/runtime')).status.readyReplicas === 1);
}

afterAll(() => kubectl(['delete', 'deployment,job', '-l', 'app.kubernetes.io/part-of=runtimes', '--wait=false']));

describe.each(Object.keys(NEEDS) as Runtime[])('%s in the default pod', (runtime) => {
  beforeAll(() => start((chart) => aWorker(chart, idle(runtime))));

  test.each(NEEDS[runtime])('has %s', async (_, script, output) => {
    expect(await run(script)).toBe(output);
  });
});

describe('a pod without the defaults', () => {
  test('has no temporary files for Ruby, and no name for its user', async () => {
    const props = { ...idle('ruby'), env: { TMP: '/tmp' }, security: { passwdFile: false } };
    await start((chart) => aWorker(chart, props));

    await expect(run(RUBY_TEMPFILE)).rejects.toThrow('could not find a temporary directory');
    await expect(run('whoami')).rejects.toThrow('cannot find name');
  });
});

describe('other pods', () => {
  test('have temporary files for Ruby with a larger /tmp and an init container', async () => {
    const [volumes, init] = [{ '/tmp': Volume.scratch(Size.gibibytes(1)) }, [{ name: 'prepare', command: sh(RUBY_TEMPFILE) }]];
    await start((chart) => aWorker(chart, { ...idle('ruby'), volumes, init }));

    expect(await run(RUBY_TEMPFILE)).toBe('/dev/shm');
  });

  test('have them in a Job', async () => {
    const { job } = await deploy((chart) =>
      new OneOffJob(chart, 'seed', { image: imageOf('ruby'), command: sh(`${RUBY_TEMPFILE} && whoami`) }));

    await kubectl(['wait', '--for=condition=Complete', `job/${job.toJson().metadata.name}`, '--timeout=60s']);
  });

  test('start with an image that has neither a shell nor /etc', async () => {
    await start((chart) => aWorker(chart, { image: 'registry.k8s.io/pause:3.10' }));
  });

  test('get random values in the format that they need', async () => {
    await start((chart) => {
      const { secret } = new RandomSecret(chart, 'key', { keys: ['key'], format: SecretFormat.HEX, length: 64 });
      aWorker(chart, { ...idle('git'), variables: { KEY: Variable.secret(secret, 'key') } });
    });

    expect(await run('echo $KEY')).toMatch(/^[0-9a-f]{64}$/);
  });

  test('wait for a migration, also for its next version', async () => {
    const apps = async () => (await list('pods', 'app.kubernetes.io/instance=runtime'))
      .map(({ status }) => status.containerStatuses?.[0].state.waiting?.reason ?? status.phase).sort().join();
    const migrating = (script: string) => (chart: Chart) => {
      const before = [aWorker(chart, idle('ruby'))];
      new Migration(chart, 'migrate', { image: imageOf('ruby'), command: sh(script), before })
        .networkPolicy.allowTo(Peer.pods({ app: 'database' }), [5432]);
    };
    await start(migrating(RUBY_TEMPFILE));
    await deploy(migrating('exit 1'));

    await waitFor('an old pod that runs, and a new one that waits', SECONDS, async () => await apps() === 'CreateContainerConfigError,Running');
  });
});
