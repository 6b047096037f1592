// @engines postgresql-18
// @needs readme postgresql-17
import { AppConfig, AppSecret, FileSource, Variable, Worker } from '../../../lib';
import { NAMESPACE, apply, exec, kubectl, list, run, waitFor } from '../helpers/cluster';
import { documentedCommands } from '../helpers/documented-commands';
import { LOAD_IMAGE } from '../helpers/load';
import { print, scenario } from '../helpers/scenario';
import { applyShop } from '../helpers/shop';
import { PULL, applyWith, podsOf, removeExtra, running } from './additional-workloads';

const SECRET = 'e2e-configuration';
/** Workers, named after the configuration that they use. */
const WORKERS = ['of-file', 'of-shared', 'also-of-shared', 'of-secret', 'of-folder', 'of-none'] as const;
/** The kubelet updates volumes about once a minute, from a cache that is as old. */
const FOLLOWED_SECONDS = 150;

interface Settings {
  readonly file: string;
  readonly shared: string;
  readonly key: string;
}

const FIRST: Settings = { file: 'one', shared: 'one', key: 'one' };

const applySecret = (one: string): Promise<string> => apply(JSON.stringify({
  apiVersion: 'v1', kind: 'Secret', metadata: { name: SECRET }, stringData: { one, two: 'second' },
}));

const applyWorkers = (settings: Settings): Promise<string> => applyWith((shop) => {
  const secret = AppSecret.existing(SECRET, ['one', 'two']);
  const shared = new AppConfig(shop, 'settings', { files: { '/etc/shared.ini': FileSource.text(settings.shared) } });
  const uses: Record<typeof WORKERS[number], object> = {
    'of-file': { files: { '/etc/own.ini': FileSource.text(settings.file) } },
    'of-shared': { config: [shared] },
    'also-of-shared': { config: [shared] },
    'of-secret': { variables: { TOKEN: Variable.secret(secret, settings.key) } },
    'of-folder': { files: { '/etc/secret': FileSource.secretFolder(secret) } },
    'of-none': {},
  };
  const idle = { image: LOAD_IMAGE, imagePull: PULL, command: ['node', '-e', 'process.on("SIGTERM", () => process.exit()); setInterval(() => {}, 1e6)'] };
  Object.entries(uses).forEach(([name, use]) => new Worker(shop, name, { ...idle, replicas: 1, resources: { cpu: '10m' }, ...use }));
});

const podOf = async (name: string): Promise<string> => (await running(name, 1))[0].metadata.name;
const uids = async (): Promise<string[]> => Promise.all(WORKERS.map(async (name) => (await running(name, 1))[0].metadata.uid));

describe('changes of configuration', () => {
  beforeAll(async () => {
    await applySecret('first');
    await applyWorkers(FIRST);
    await uids();
  });

  afterAll(async () => {
    await removeExtra(...WORKERS, 'settings');
    await applyShop();
  });

  /** Applies a change; returns the workers whose pods it replaced. */
  async function replacedBy(settings: Partial<Settings>): Promise<string[]> {
    const before = await uids();
    await applyWorkers({ ...FIRST, ...settings });
    const after = await uids();
    return WORKERS.filter((_, i) => before[i] !== after[i]);
  }

  scenario('replace only the pods that use the changed file, variable or Secret key', async () => {
    const [file, shared, key] = [await replacedBy({ file: 'two' }), await replacedBy({ file: 'two', shared: 'two' }), await replacedBy({ file: 'two', shared: 'two', key: 'two' })];
    print(27, `changed file replaces ${file.join(', ')}; changed shared file ${shared.join(', ')}; another key of a Secret ${key.join(', ')}`);
    expect([file, shared, key]).toEqual([['of-file'], ['of-shared', 'also-of-shared'], ['of-secret']]);
    expect(await exec(await podOf('of-file'), ['cat', '/etc/own.ini'])).toBe('two');
    expect(await exec(await podOf('also-of-shared'), ['cat', '/etc/shared.ini'])).toBe('two');
    expect((await exec(await podOf('of-secret'), ['printenv', 'TOKEN'])).trim()).toBe('second');
  });

  scenario('are undone by a rollback, because the previous files still exist', async () => {
    for (const [worker, file] of [['of-file', '/etc/own.ini'], ['of-shared', '/etc/shared.ini']]) {
      await kubectl(['rollout', 'undo', `deployment/${worker}`]);
      expect(await exec(await podOf(worker), ['cat', file])).toBe('one');
    }
  });

  scenario('leave ConfigMaps that the documented command deletes once no revision uses them', async () => {
    const versions = async () => (await list('configmaps', 'app.kubernetes.io/instance=of-file')).map(({ data }) => data!['etc_own.ini']).sort();
    const script = documentedCommands('how-to/updates.md', 'Pruning and old ConfigMaps')[0].replace('namespace=shop\n', '');
    const cleanUp = () => run('bash', ['-c', `namespace=${NAMESPACE}\n${script}`]);
    // after a rollback, the last applied manifest still names the other ConfigMap
    await replacedBy({ key: 'two' });
    await cleanUp();
    expect(await versions()).toEqual(['one', 'two']);
    const previous = (await list('replicasets', 'app.kubernetes.io/instance=of-file')).find(({ spec }) => spec.replicas === 0)!;
    await kubectl(['delete', `replicaset/${previous.metadata.name}`, '--cascade=foreground']);
    await cleanUp();
    expect(await versions()).toEqual(['one']);
  });

  scenario('reach a mounted Secret without a restart', async () => {
    const before = await uids();
    const started = Date.now();
    await applySecret('rotated');
    const pod = await podOf('of-folder');
    await waitFor('the rotated value', FOLLOWED_SECONDS, async () => await exec(pod, ['cat', '/etc/secret/one']) === 'rotated');
    print(27, `a rotated value is in the volume after ${((Date.now() - started) / 1000).toFixed(0)} s, and no pod was replaced`);
    expect(await uids()).toEqual(before);
    expect((await podsOf('of-folder')).length).toBe(1);
  });
});
