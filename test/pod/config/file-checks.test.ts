import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'fs';
import { tmpdir } from 'os';
import { join } from 'path';
import { AppConfig, AppSecret, FileSource } from '../../../lib';
import { aBroker, aChart, aLenientChart, aOneOffJob, aWorker, objectsOf, rabbitmq } from '../../given';
import { podOf } from '../given';

const warn = jest.spyOn(console, 'warn').mockImplementation();
beforeEach(() => warn.mockClear());

const withFile = (path: string, text: string, noSecrets = {}) => () =>
  aWorker(aLenientChart(), { files: { [path]: FileSource.text(text) }, noSecrets });

describe('the check for secrets in files', () => {
  test.each([
    ['app.yaml', 'redis:\n  password: hunter2\n'],
    ['app.yaml', 'a:\r\n  redis:\r\n    password: "hunter2" # rotated\r\n'],
    ['app.yaml', 'redis:\n  # the default\n\n  password: hunter2\n'],
    ['app.yaml', 'users:\n  - password: hunter2\n'],
    ['app.yaml', 'redis: {password: hunter2}\n'],
    ['app.yaml', 'password:\n  aHVudGVyMg==\n'],
    ['app.yaml', 'password: |\n  hunter2\n'],
    ['app.json', '{"redis":{"password":"hunter2"}}'],
    ['app.json', '{"users":[{"password":"hunter2"}]}'],
    ['app.json', '{\n  "redis": {\n    "password":\n      "hunter2"\n  }\n}'],
    ['de.yaml', 'password: hunter2\n'],
    ['app.env', 'USER=\npassword=hunter2\n'],
    ['app.ini', '[database]\n  user =\n  password = #hunter2\n'],
    ['app.toml', 'redis = { password = "hunter2" }\n'],
    ['app.properties', 'password={noop}hunter2\n'],
  ])('finds the password in %s: %j', (name, text) => {
    expect(withFile(`/etc/${name}`, text)).toThrow(`/etc/${name} sets password, which looks like a secret`);
  });

  test.each([
    ['app.yaml', '# password: hunter2\n# url: redis://a:b@cache\nport: 1 # token: abc\n'],
    ['app.yaml', 'password:\nport: 1\nsecrets:\n  - mail\ntoken:\n  ttl: 5m\n'],
    ['app.ini', ';password = hunter2\npassword =\nport = 1\n'],
    ['app.json', '{\n  // "password": "hunter2"\n  "token": { "ttl": 5 }\n}'],
    ['de.json', '{"password": "Passwort"}'],
    ['locales/es/common.json', '{"password": "Contraseña", "title": "Basic settings"}'],
    ['messages_fr.properties', 'login.password=Mot de passe\n'],
  ])('accepts %s: %j', (name, text) => {
    expect(withFile(`/etc/${name}`, text)).not.toThrow();
  });

  test.each(['/etc/app.yaml', '/etc/de.json'])('finds a token in a comment of %s', (path) => {
    expect(withFile(path, `# ghp_${'a'.repeat(36)}`)).toThrow('has credentials in it');
  });

  test('skips the files and directories in noSecrets, and no others', () => {
    const excused = (path: string) => withFile('/etc/app/a.yaml', 'password: a\ntoken: b', { [path]: 'labels' });

    expect(excused('/etc/app/a.yaml')).not.toThrow();
    expect(excused('/etc/app')).not.toThrow();
    expect(excused('/etc/ap')).toThrow('sets password');
  });

  test('needs no entry of noSecrets for a comment', () => {
    expect(withFile('/etc/app.yaml', '# password: a', { password: 'an example' })).toThrow('nothing called \'password\'');
  });
});

describe('a file', () => {
  let folder: string;
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'modes-'));
    ['a.txt', 'run.sh'].forEach((name) => writeFileSync(join(folder, name), 'true'));
    chmodSync(join(folder, 'run.sh'), 0o700);
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  test.each([
    [aWorker, {}, undefined, [undefined, 0o555]],
    [aWorker, { executable: false }, undefined, [undefined, undefined]],
    [aWorker, { mode: 0o750 }, undefined, [0o750, 0o750]],
    [aOneOffJob, {}, ['/my scripts/run.sh'], [undefined, 0o555]],
    [aOneOffJob, {}, ['sh', '/my scripts/run.sh'], [undefined, undefined]],
  ])('in a folder has its mode: %p, %j, %j', (create, options, command, modes) => {
    const { volumes } = podOf(create(aChart(), { command, files: { '/my scripts': FileSource.localFolder(folder, options) } }));

    expect(volumes[0].configMap.items.map(({ mode }: any) => mode)).toEqual(modes);
  });

  test('of a Secret has only its own options', () => {
    const secret = AppSecret.existing('ssh', ['id']);
    const files = { '/a': FileSource.secret(secret, 'id'), '/b': FileSource.secretFolder(secret, { optional: true, mode: 0o400 }) };

    expect(podOf(aWorker(aLenientChart(), { files })).volumes.slice(0, 2).map(({ secret: one }: any) => [one.optional, one.items[0].mode]))
      .toEqual([[undefined, undefined], [true, 0o400]]);
    expect(warn.mock.calls).toEqual([[expect.stringContaining('readable for the pod\'s fsGroup')]]);
  });

  test.each([['a', 400_000, 1], ['<', 50_000, 1], ['a', 250_000, 0]])('of %s × %d causes %d warnings of client-side apply', (text, count, warnings) => {
    objectsOf(withFile('/a.txt', text.repeat(count))());

    expect(warn.mock.calls).toEqual(Array(warnings).fill([expect.stringContaining('use server-side apply')]));
  });

  test('can be protected from the substitution of Flux, as the scripts of engines are', () => {
    const chart = aChart();
    aWorker(chart, { config: [new AppConfig(chart, 'scripts', { files: { '/a.sh': FileSource.text('${A}', { fluxSubstitution: false }) } })] });
    aBroker(chart, undefined, { engine: rabbitmq() });

    expect(objectsOf(chart).filter((object) => JSON.stringify(object).includes('${'))
      .map(({ metadata }) => metadata.annotations['kustomize.toolkit.fluxcd.io/substitute'])).toEqual(Array(3).fill('disabled'));
  });
});
