import { ApiObject, Chart, JsonPatch } from 'cdk8s';
import { AppConfig, AppConfigProps, AppSecret, FileSource, PatternApp, PodField, RandomSecret, StatelessWebAppProps, Variable } from '../../../lib';
import { objectOf, objectsOf } from '../../declared';
import { VERIFYING, HOME, aChart, aLenientChart, aDatabase, aWebApp } from '../../given';
import { brokenReferences } from '../../../lib/replicated/references';

const FILES = 'test/pod/config/files';
const mail = AppSecret.existing('mail', ['username', 'password', 'ca.crt']);

/** The pod template of an app with these props. */
function templateOf(props: Partial<StatelessWebAppProps>, chart = aChart()): any {
  return objectOf(aWebApp(chart, props), 'Deployment', 'api').spec.template;
}

function podOf(props: Partial<StatelessWebAppProps>, chart = aChart()): any {
  return templateOf(props, chart).spec;
}

function envOf(variables: { [name: string]: Variable }): any[] {
  return podOf({ variables }).containers[0].env;
}

describe('variables that aren\'t plain text', () => {
  test('use the key of a Secret', () => {
    expect(envOf({ SMTP_PASSWORD: Variable.secret(mail, 'password') }))
      .toEqual([{ name: 'SMTP_PASSWORD', valueFrom: { secretKeyRef: { name: 'mail', key: 'password' } } }, HOME]);
  });

  test('use a field of the pod', () => {
    expect(envOf({ POD_IP: Variable.podField(PodField.IP) })).toEqual([{ name: 'POD_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }, HOME]);
  });

  test('are composed of other variables, which come first', () => {
    const dsn = Variable.compose('smtp://{user}:{password}@localhost?x=$(y)', { user: Variable.secret(mail, 'username'), password: Variable.secret(mail, 'password') });
    expect(envOf({ DSN: dsn })).toEqual([
      { name: 'DSN_USER', valueFrom: { secretKeyRef: { name: 'mail', key: 'username' } } },
      { name: 'DSN_PASSWORD', valueFrom: { secretKeyRef: { name: 'mail', key: 'password' } } },
      { name: 'DSN', value: 'smtp://$(DSN_USER):$(DSN_PASSWORD)@localhost?x=$$(y)' },
      HOME,
    ]);
  });

  test('can refer to the variables of a connection', () => {
    const chart = aChart();
    const app = aWebApp(chart, { env: { DSN: 'postgres://$(PGUSER):$(PGPASSWORD)@$(PGHOST)/orders?sslmode=disable' } });
    app.connectTo(aDatabase(chart), { env: { PGUSER: 'username', PGPASSWORD: 'password', PGHOST: 'host' } });
    const names = objectOf(chart, 'Deployment', 'api').spec.template.spec.containers[0].env.map(({ name }: any) => name);
    expect(names).toEqual([...VERIFYING, 'PGUSER', 'PGPASSWORD', 'PGHOST', 'DSN', 'SERVICE_BINDING_ROOT', 'HOME']);
  });
});

describe('files of an app', () => {
  const files = {
    '/etc/app/app.ini': FileSource.local(`${FILES}/app.ini`),
    '/usr/bin/hook': FileSource.text('#!/bin/sh\ntrue\n', { executable: true }),
    '/srv/pages': FileSource.localFolder(`${FILES}/pages`),
    '/etc/mail/password': FileSource.secret(mail, 'password'),
    '/etc/mail-all': FileSource.secretFolder(mail),
  };
  const chart = aChart();
  const pod = podOf({ files }, chart);

  test('are in one ConfigMap, with binary content as binaryData', () => {
    expect(objectOf(chart, 'ConfigMap', 'api-files')).toMatchObject({
      data: { 'etc_app_app.ini': 'level = info\n', 'usr_bin_hook': '#!/bin/sh\ntrue\n', 'srv_pages_index.html': 'hello\n' },
      binaryData: { 'srv_pages_logo.png': 'iVBORwAB' },
    });
  });

  test('can have shell scripts with options that look like a login', () => {
    expect(() => podOf({ files: { '/app/ask.sh': FileSource.text('curl -fsS localhost\napp -u 10001:10001') } })).not.toThrow();
  });

  test('are checked for secrets by their type: settings are checked, scripts aren\'t', () => {
    const text = FileSource.text('PASSWORD=hunter2hunter\n');
    expect(() => podOf({ files: { '/app/ask.sh': text } })).not.toThrow();
    expect(() => podOf({ files: { '/app/ask.env': text } })).toThrow('sets PASSWORD, which looks like a secret');
  });

  test('are mounted one by one, next to the files of the image', () => {
    expect(pod.containers[0].volumeMounts).toEqual([
      { name: 'config-api-files', mountPath: '/etc/app/app.ini', readOnly: true, subPath: 'etc_app_app.ini' },
      { name: 'secret-mail', mountPath: '/etc/mail-all', readOnly: true },
      { name: 'secret-mail', mountPath: '/etc/mail/password', readOnly: true, subPath: 'password' },
      { name: 'folder-srv-pages', mountPath: '/srv/pages', readOnly: true },
      { name: 'tmp', mountPath: '/tmp' },
      { name: 'config-api-files', mountPath: '/usr/bin/hook', readOnly: true, subPath: 'usr_bin_hook' },
    ]);
  });

  test('have all keys listed, so that a missing key fails the mount', () => {
    const volume = (name: string) => pod.volumes.find((candidate: any) => candidate.name === name);
    expect(volume('secret-mail').secret).toEqual({
      secretName: 'mail', defaultMode: 0o440, items: ['ca.crt', 'password', 'username'].map((key) => ({ key, path: key })),
    });
    expect(volume('config-api-files').configMap.items).toContainEqual({ key: 'usr_bin_hook', path: 'usr_bin_hook', mode: 0o555 });
    expect(volume('folder-srv-pages').configMap.items).toEqual([
      { key: 'srv_pages_index.html', path: 'index.html' }, { key: 'srv_pages_logo.png', path: 'logo.png' },
    ]);
  });

  test('refer only to existing objects', () => {
    expect(brokenReferences(objectsOf(chart), { secrets: ['mail'] })).toEqual([]);
  });

  test('render the same pod template in any order', () => {
    expect(podOf({ files: Object.fromEntries(Object.entries(files).reverse()) })).toEqual(pod);
  });

  test.each(['/a_b/c', '/a/b_c', '/..data', '/A B'.replace(' ', ''), '/a/ü', `/${'a/'.repeat(200)}b`])('have a unique, valid ConfigMap key for %s', (path) => {
    const chart = aChart('shop', new PatternApp());
    podOf({ files: { [path]: FileSource.text('x'), '/a/b/c': FileSource.text('y') } }, chart);
    const keys = Object.keys(objectOf(chart, 'ConfigMap', 'api-files').data);
    expect(keys).toHaveLength(2);
    keys.forEach((key) => expect(key).toMatch(/^(?!\.\.)[-._a-zA-Z0-9]{1,253}$/));
  });
});

describe('changes of configuration', () => {
  const digestOf = (text: string) => templateOf({ files: { '/etc/a': FileSource.text(text) } }).metadata.annotations['cdk8s-patterns/config'];

  test('replace the pods only if the content of a file changes', () => {
    expect(digestOf('a')).not.toBe(digestOf('b'));
    expect(digestOf('a')).toBe(digestOf('a'));
  });

  test('replace the pods after a patch of the ConfigMap', () => {
    const warned = jest.spyOn(console, 'warn').mockImplementation();
    const app = aWebApp(aLenientChart(), { files: { '/etc/a': FileSource.text('a') } });
    const before = objectOf(app, 'Deployment', 'api').spec.template;
    ApiObject.of(app.node.findChild('Files')).addJsonPatch(JsonPatch.replace('/data/etc_a', 'b'));
    expect(objectOf(app, 'Deployment', 'api').spec.template).not.toEqual(before);
    expect(warned.mock.calls).toEqual([[expect.stringContaining('the patched \'/data/etc_a\' bypasses files')]]);
    warned.mockRestore();
  });

  test('need no annotation without files', () => {
    expect(templateOf({ env: { A: 'a' } }).metadata.annotations).not.toHaveProperty(['cdk8s-patterns/config']);
  });
});

describe('AppConfig', () => {
  const shared = (chart: Chart, text: string): AppConfig => new AppConfig(chart, 'settings', {
    env: { REGION: 'eu' }, variables: { MAIL_USER: Variable.secret(mail, 'username') }, files: { '/etc/shared.ini': FileSource.text(text) },
  });
  const built = (text: string) => {
    const chart = aChart();
    const config = [shared(chart, text)];
    aWebApp(chart, { config });
    aWebApp(chart, { config, env: { MODE: 'b' } }, 'other');
    aWebApp(chart, {}, 'apart');
    return objectsOf(chart);
  };
  const templates = (objects: any[]) => Object.fromEntries(objects.filter(({ kind }) => kind === 'Deployment').map(({ metadata, spec }) => [metadata.name, spec.template]));

  test('is used by several apps from one ConfigMap', () => {
    const { api, other, apart } = templates(built('a'));
    expect(api.spec.containers[0].env.map(({ name }: any) => name)).toEqual(['MAIL_USER', 'REGION', 'HOME']);
    expect(other.spec.containers[0].env.map(({ name }: any) => name)).toEqual(['MAIL_USER', 'MODE', 'REGION', 'HOME']);
    expect(apart.spec.containers[0].env).toEqual([{ name: 'HOME', value: '/tmp' }]);
    expect(api.spec.volumes).toContainEqual({ name: 'config-settings', configMap: { name: expect.stringMatching(/^settings-d[0-9a-f]{9}$/), items: [{ key: 'etc_shared.ini', path: 'etc_shared.ini' }] } });
    expect(brokenReferences(built('a'), { secrets: ['mail'] })).toEqual([]);
  });

  test('replaces only the pods of the apps that use it', () => {
    const [before, after] = [templates(built('a')), templates(built('b'))];
    expect(after.api).not.toEqual(before.api);
    expect(after.other).not.toEqual(before.other);
    expect(after.apart).toEqual(before.apart);
  });
});

describe('RandomSecret', () => {
  test('is created by a Job, and its keys can be used by apps', () => {
    const chart = aChart();
    const session = new RandomSecret(chart, 'session', { keys: ['signing', 'encryption'], length: 50 });
    aWebApp(chart, { variables: { SIGNING_KEY: Variable.secret(session.secret, 'signing') }, files: { '/etc/key': FileSource.secret(session.secret, 'encryption') } });
    const [wanted] = JSON.parse(objectOf(chart, 'ConfigMap', 'session-credentials').data['secrets.json']);
    expect(wanted).toMatchObject({ name: 'session', type: 'Opaque', passwords: ['signing', 'encryption'], strings: {}, length: 50 });
    expect(objectOf(chart, 'Role', 'session-credentials').rules).toEqual([
      { apiGroups: [''], resources: ['secrets'], verbs: ['create', 'patch'], resourceNames: ['session'] },
    ]);
    expect(brokenReferences(objectsOf(chart))).toEqual([]);
  });
});

const app = (props: Partial<StatelessWebAppProps>) => (chart: Chart) => aWebApp(chart, props);
const config = (props: AppConfigProps) => (chart: Chart) => new AppConfig(chart, 'settings', props);
const compose = (template: string, parts: { [name: string]: Variable }) => app({ variables: { DSN: Variable.compose(template, parts) } });
const file = (path: string, source: FileSource = FileSource.text('x')) => app({ files: { [path]: source } });
const HOSTING = 'must be a path in a container such as \'/etc/app/app.ini\', without \':\' and without \'/\' at its end, got';

describe('invalid configuration', () => {
  test.each<[string, (chart: Chart) => unknown, string]>([
    ['an unknown key of a Secret', app({ variables: { A: Variable.secret(mail, 'pasword') } }),
      '[shop/api] variables: A refers to the key \'pasword\' of the Secret \'mail\', which has username, password, ca.crt: use one of these'],
    ['a Secret without keys', app({ variables: { A: Variable.secret(AppSecret.existing('mail', []), 'a') } }),
      '[shop/api] variables: A: no key of the Secret \'mail\' is declared: list the keys that the app uses'],
    ['a template with a missing part', compose('{user}:{pass}', { user: Variable.secret(mail, 'username') }), '[shop/api] variables: DSN refers to {pass}, and the parts are user: give it, or correct its name'],
    ['an unused part of a template', compose('{user}', { user: Variable.secret(mail, 'username'), b: Variable.podField(PodField.IP) }),
      '[shop/api] variables: DSN has a part \'b\' that the template doesn\'t use, got \'{user}\': leave it out'],
    ['a template without parts', compose('a', {}), '[shop/api] variables: DSN: nothing is composed, got \'a\' without parts: use env for a literal value'],
    ['a password in a template', compose('x://a:hunter2@{host}', { host: Variable.podField(PodField.IP) }),
      '[shop/api] variables: DSN has a password in it, which would be readable in the YAML: use connectTo, Variable.secret() or FileSource.secret(); if it isn\'t a secret, add it to noSecrets'],
    ['a duplicate variable', app({ env: { A: 'a' }, variables: { A: Variable.podField(PodField.IP) } }),
      '[shop/api] the variable A is set twice, by env, variables or a part of a composed one: use another name'],
    ['a relative path', file('etc/a'), '[shop/api] files: a path must be a path that starts with \'/\', got \'etc/a\''],
    ['a path that ends with a slash', file('/etc/'), `[shop/api] files: a path ${HOSTING} '/etc/'`],
    ['a file in /proc', file('/proc/a'), '[shop/api] files: a path is a reserved system path, got \'/proc/a\': use another path'],
    ['a missing local file', file('/etc/a', FileSource.local('no-such-file')),
      '[shop/api] files: /etc/a: \'no-such-file\' can\'t be read (ENOENT): correct the path, which is relative to the working directory'],
    ['a folder for FileSource.local', file('/etc/a', FileSource.local(FILES)),
      `[shop/api] files: /etc/a must be a file, got '${FILES}': use FileSource.localFolder() for a folder`],
    ['a file for FileSource.localFolder', file('/etc/a', FileSource.localFolder(`${FILES}/app.ini`)),
      `[shop/api] files: /etc/a must be a folder, got '${FILES}/app.ini': use FileSource.local() for a file`],
    ['a folder that is too large', file('/etc/a', FileSource.localFolder('node_modules')),
      '[shop/api] files: /etc/a must have at most 1 MiB and 500 files together, got more in \'node_modules\': keep them in a volume or in the image'],
    ['a password in a file', file('/etc/app.ini', FileSource.text('password = hunter2')),
      '[shop/api] files: /etc/app.ini sets password, which looks like a secret and would be readable in the YAML: use connectTo, Variable.secret() or FileSource.secret(); if it isn\'t a secret, add it to noSecrets'],
    ['a private key in a file', file('/etc/key', FileSource.text('-----BEGIN PRIVATE KEY-----')),
      '[shop/api] files: /etc/key has credentials in it, which would be readable in the YAML: use connectTo, Variable.secret() or FileSource.secret(); if it isn\'t a secret, add it to noSecrets'],
    ['a login in a script', file('/app/ask.sh', FileSource.text('set -e\ncurl -fsS \\\n  -u admin:hunter2 localhost')),
      '[shop/api] files: /app/ask.sh gives a program a password, which would be readable in the YAML: use connectTo, Variable.secret() or FileSource.secret(); if it isn\'t a secret, add it to noSecrets'],
    ['a variable with different values in env and AppConfig', (chart) => aWebApp(chart, { env: { A: 'a' }, config: [new AppConfig(chart, 'settings', { env: { A: 'b' } })] }),
      '[shop/api] the variable A is set already, to something else: use another name'],
    ['a file path that is also in AppConfig', (chart) => aWebApp(chart, { files: { '/etc/a': FileSource.text('a') }, config: [new AppConfig(chart, 'settings', { files: { '/etc/a': FileSource.text('b') } })] }),
      '[shop/api] two volumes or files are mounted at \'/etc/a\': give one of them another path'],
    ['an empty AppConfig', config({}), '[shop/settings] it has neither variables nor files: give it some, or leave it out'],
    ['an AppConfig in another namespace', (chart) =>
      aWebApp(chart, { config: [new AppConfig(new Chart(chart.node.root as any, 'other', { namespace: 'other' }), 'settings', { env: { A: 'a' } })] }),
    '[shop/api] config: other/settings is in the namespace \'other\', and the pods in \'shop\': create the AppConfig in the namespace of the pods'],
    ['a Secret in another namespace', (chart) => {
      const session = new RandomSecret(new Chart(chart.node.root as any, 'other', { namespace: 'other' }), 'session', { keys: ['a'] });
      return aWebApp(chart, { variables: { A: Variable.secret(session.secret, 'a') } });
    }, '[shop/api] variables: A uses a Secret of the namespace \'other\', which pods in \'shop\' can\'t read: create the Secret in the namespace of the pods'],
    ['a RandomSecret without keys', (chart) => new RandomSecret(chart, 'session', { keys: [] }), '[shop/session] keys is empty: list the keys to generate'],
    ['random values that are too short', (chart) => new RandomSecret(chart, 'session', { keys: ['a'], length: 15 }), '[shop/session] length must be a whole number from 16 to 1024, got 15'],
    ['duplicate random keys', (chart) => new RandomSecret(chart, 'session', { keys: ['a', 'a'] }), '[shop/session] keys has \'a\' twice: leave one of them out'],
  ])('%s is rejected', (_, build, error) => {
    expect(() => build(aChart())).toThrow(new Error(error));
  });
});
