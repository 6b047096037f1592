import { join } from 'path';
import { LIVE, cli, worldAt } from '../stages/given';
import { AppSecret, EnvFrom } from '../../../lib';
import { manifestsOf } from '../../analysis/deploy/given';
import { aDatabase, aWebApp } from '../../given';
import { NO_PROGRAM, containerOf } from '../deploy-model/items';
import { folderWith } from '../invoke';
import { repeatedAfterEachStop } from '../stages/stops';

const objects = () => worldAt(LIVE).cluster.objects;
const valuesIn = (name = 'settings') => Object.fromEntries(Object
  .entries<string>(objects().get(`Secret/shop/${name}`)?.data ?? {}).map(([key, value]) => [key, atob(value)]));
const secrets = (...words: string[]) => cli(['secrets', ...words, '--context=live', '-n', 'shop']);
const set = (file: string, ...options: string[]) =>
  secrets('set', '--from-env-file', join(folderWith({ file }), 'file'), ...options);

/** The values that the pods of the app have started with. */
let started: object;

beforeEach(async () => {
  const world = worldAt(LIVE);
  const manifests = manifestsOf((chart) =>
    aWebApp(chart, { envFrom: [EnvFrom.secret(AppSecret.existing('settings', ['PAY_KEY']))] }));
  await set('PAY_KEY=first\nMAIL_KEY=first\n');
  await cli(['deploy', folderWith({ 'shop.yaml': manifests }), '--context=live']);
  started = valuesIn();
  // the app doesn't start with the value bad
  world.meanwhile = (call) => {
    if (call.startsWith('patch')) {
      started = valuesIn();
      const app = objects().get('Deployment/shop/api')!;
      containerOf(app).command = Object.values(started).includes('bad') ? [NO_PROGRAM] : undefined;
    }
  };
});

describe('undo', () => {
  test.each(['MAIL_KEY', 'PAY_KEY'])('of a bad %s keeps an earlier change whose wait was stopped', async (key) => {
    worldAt(LIVE).begin({ kill: 'after patch 1' });
    await set('PAY_KEY=second');
    worldAt(LIVE).begin();
    expect((await set(`${key}=bad`)).code).toBe(1);

    expect([(await secrets('undo')).code, started]).toEqual([0, { PAY_KEY: 'second', MAIL_KEY: 'first' }]);
  });

  test('takes back the last change, and offers an earlier one that has failed too', async () => {
    await set('PAY_KEY=bad');
    await set('MAIL_KEY=second');

    expect(await secrets('undo')).toEqual({ code: 1, output: expect.stringMatching(/back too: .* undo PAY_KEY/) });
    expect([(await secrets('undo', 'PAY_KEY')).code, started]).toEqual([0, { PAY_KEY: 'first', MAIL_KEY: 'first' }]);
  });
});

test.each<[string, () => Promise<unknown>, object]>([
  ['set', () => set('PAY_KEY=second'), { PAY_KEY: 'second', MAIL_KEY: 'first' }],
  ['unset', () => secrets('unset', 'MAIL_KEY'), { PAY_KEY: 'first' }],
  ['undo', () => secrets('undo'), { PAY_KEY: 'first', MAIL_KEY: 'first' }],
])('%s, killed after any call, ends like an undisturbed one when it is repeated', async (name, command, values) => {
  if (name === 'undo') await set('PAY_KEY=bad');
  const before = JSON.stringify(objects().get('Deployment/shop/api'));
  const state = () => [valuesIn(), JSON.stringify(objects().get('Deployment/shop/api')) === before ? 'old' : started,
    objects().has('Secret/shop/settings-previous-values')];

  const { undisturbed, different } = await repeatedAfterEachStop(command, state);

  expect([undisturbed, different]).toEqual([[values, values, false], []]);
});

test('a failure shows nothing that a pod has written', async () => {
  worldAt(LIVE).cluster.log = 'fatal: rejected "YmFk"\n';

  const { code, output } = await set('PAY_KEY=bad');

  expect([code, output]).toEqual([1, expect.not.stringMatching(/YmFk|executable file not found/)]);
});

test.each([
  ['an empty value for a key that has one', 'PAY_KEY=\nHOST=a', '--allow emptied-value'],
  ['a value that is still encrypted', 'A=ENC[AES256_GCM,data:AAAA,iv:BBBB,type:str]', '--allow placeholder'],
  ['a reference to a vault', 'A="op://shop/pay/key"', '--allow placeholder'],
  ['a zero byte', '{"A": "a\\u0000"}', 'A becomes a variable'],
  ['a value that is too long for a variable', `A=${'a'.repeat(2 ** 17)}`, 'A becomes a variable'],
  ['more than a Secret holds', `A=${' a'.repeat(2 ** 20)}`, 'at most 1 MiB'],
  ['too many lines', Array.from({ length: 40_000 }, (_, i) => `A${i}=a`).join('\n'), 'at most 5000 variables'],
  ['too much input', '#'.repeat(5 * 2 ** 20), 'at most 4 MiB'],
])('set refuses %s before any change', async (_, file, message) => {
  const before = structuredClone(objects());

  expect(await set(file)).toEqual({ code: 2, output: expect.stringContaining(message) });
  expect([...objects()]).toEqual([...before]);
});

test('set empties a value once that is allowed', async () => {
  expect([(await set('PAY_KEY=', '--allow=emptied-value')).code, valuesIn().PAY_KEY]).toEqual([0, '']);
});

test('set writes nothing beside an immutable Secret', async () => {
  objects().get('Secret/shop/settings')!.immutable = true;

  expect((await set('PAY_KEY=second')).output).toContain('is immutable');
  expect(objects().has('Secret/shop/settings-previous-values')).toBe(false);
});

test('a new password of a database restarts the readers of its URL, once the server has it', async () => {
  const [world, name] = [worldAt(LIVE), 'orders-db-orders'];
  const manifests = manifestsOf((chart) => aWebApp(chart, { name: 'client' })
    .connectTo(aDatabase(chart, { databases: [{ name: 'orders' }] }), { env: { DATABASE_URL: 'uri' } }));
  const uri = (password: string) => btoa(`postgresql://orders:${encodeURIComponent(password)}@orders-primary/orders`);
  const data = { password: btoa('the first'), uri: uri('the first') };
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace: 'shop' }, data };
  await world.kubectl('apply', [...manifests, secret]);
  expect((await set('password=short', '--secret', name)).output).toContain('at least 8 characters');
  expect((await set('uri=postgresql://other', '--secret', name)).output).toContain('is written by');
  let [readings, restartedWith] = [0, ''];
  world.meanwhile = (call) => {
    if (valuesIn(name).password === 'the second' && (readings += 1) === 4) {
      objects().get(`Secret/shop/${name}`)!.data.uri = uri('the second');
    }
    restartedWith = call.startsWith('patch') ? valuesIn(name).uri : restartedWith;
  };

  expect(await set('password=the second', '--secret', name))
    .toEqual({ code: 0, output: expect.stringContaining('Restarting client.') });
  expect(btoa(restartedWith)).toBe(uri('the second'));
});
