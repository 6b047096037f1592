import { execFileSync } from 'child_process';
import { rmSync, writeFileSync } from 'fs';
import { join } from 'path';
import { gunzipSync, gzipSync } from 'zlib';
import { app, deploy, keys, live, mockWorld, plain, running, settings, shop } from './given';
import { lastApplied } from '../../../lib/analysis/updates';
import { manifestsOf } from '../../analysis/deploy/given';
import { aWorker } from '../../given';
import { folderWith } from '../invoke';
import { Item, versionOf } from './items';
import { RECORD } from './play';

function checkout(repository: string, files: Parameters<typeof folderWith>[0]) {
  const folder = folderWith(files);
  execFileSync('sh', ['-c', `git init -q && git remote add origin /srv/${repository}.git`], { cwd: folder });
  return folder;
}

/** Gives the record the form that a release wrote. Version 0.2.0 had no marks and no locations. */
async function asOfRelease(version: string, name: string) {
  const objects = await mockWorld.objects();
  const previous = objects.filter(({ metadata }) => metadata.name !== RECORD).map(lastApplied);
  const { data } = live(`Secret/one/${RECORD}`);
  const [{ namespace, entries, isWhole }] = JSON.parse(gunzipSync(Buffer.from(data.charts, 'base64')).toString());
  const fields = version === '0.2.0'
    ? { entries: entries.map(({ object, uid, fingerprints }: any) => ({ object, uid, fingerprints })) }
    : { entries: entries.map((entry: object) => ({ ...entry, rewritten: [] })), isWhole, account: 'acme' };
  data.charts = gzipSync(JSON.stringify([{ name, namespace, previous, ...fields }])).toString('base64');
  objects.filter(() => version === '0.2.0').forEach(({ metadata }) => metadata.labels = { app: metadata.labels?.app });
}

describe('plain files', () => {
  const tree = { 'api/deployment.yaml': app('api'), 'web/deployment.yaml': app('web') };

  test('are pruned by their folder, and not by another subfolder', async () => {
    const folder = folderWith(tree);
    await deploy(folder);
    await deploy(join(folder, 'api'), 0, /one\/web isn't in the source, and remains.*Up to date/s);
    rmSync(join(folder, 'web'), { recursive: true });

    await deploy(folder, 0, 'deleted Deployment one/web');
  });

  test('are pruned from another checkout, and only updated from a copy', async () => {
    await deploy(checkout('shop', { ...tree, 'job/deployment.yaml': app('job') }));
    await deploy(checkout('shop', tree), 0, 'deleted Deployment one/job');
    await deploy(folderWith({ 'api/deployment.yaml': app('api', { version: 2 }) }));

    expect(await running()).toBe('api,web');
  });

  test('of two projects don\'t overwrite each other, although their names are equal', async () => {
    await deploy(folderWith({ 'app.yaml': app('api'), 'secret.yaml': keys(1) }));
    const other = folderWith({ 'app.yaml': app('web'), 'secret.yaml': keys(2) });

    await deploy(other, 2, 'Secret one/keys was deployed with');
    await deploy(other, 0, 'is taken from', '--take-over');
  });

  test('that version 0.2.0 has merged aren\'t pruned by one of them', async () => {
    await deploy(folderWith(tree));
    await asOfRelease('0.2.0', 'deployment.yaml');

    await deploy(folderWith({ 'deployment.yaml': app('api', { version: 2 }) }));
    expect(await running()).toBe('api,web');
    await deploy(folderWith({ 'deployment.yaml': app('web', { version: 2 }) }));
    expect(await running()).toBe('api,web');
  });

  test('that pass through one scratch file in turn don\'t prune each other', async () => {
    const file = join(folderWith({}), 'rendered.yaml');
    for (const version of [1, 2]) {
      for (const [name, type] of [['a', 'ConfigMap'], ['b', 'app'], ['c', 'app']] as const) {
        writeFileSync(file, JSON.stringify(app(name, { type, version })));
        await deploy(file, 0, '0 to delete');
      }
    }
    expect(await running()).toBe('a,b,c');
  });
});

describe('a removal from a chart', () => {
  const chart = (...names: string[]) => ({ 'dist/shop.k8s.yaml': names.flatMap((name) => app(name)) });

  test.each<[string, () => string]>([
    ['an artefact without a repository', () => folderWith(chart('a'))],
    ['another folder of the repository', () => checkout('acme/shop', { 'out/shop.k8s.yaml': app('a') })],
    ['another spelling of the repository', () => checkout('Acme/Shop/', chart('a'))],
    ['a version that renames all workloads', () => folderWith(chart('c'))],
  ])('is deployed from %s, and the next from the first checkout', async (_, source) => {
    await deploy(checkout('acme/shop', chart('a', 'b')));

    await deploy(source(), 0, 'deleted Deployment one/b');
    await deploy(checkout('acme/blog', chart('d')), 2, 'from the repository acme/shop');
    await deploy(checkout('acme/shop', chart('d')), 0, '1 to delete');
  });

  test.each(['acme/store', 'other/shop'])('needs --take-over once from the repository %s', async (other) => {
    await deploy(checkout('acme/shop', chart('a', 'b', 'c')));
    await asOfRelease('0.3.0', 'shop');
    await deploy(checkout(other, chart('a', 'b', 'c')), 0, 'Up to date');
    await deploy(checkout(other, chart('a', 'b', 'c', 'd')));

    await deploy(checkout(other, chart('a', 'b', 'c')), 2, `${other} would remove Deployment one/d`);
    await deploy(checkout(other, chart('a', 'b', 'c')), 0, '1 to delete', '--take-over');
    await deploy(checkout('acme/shop', chart('a', 'b')), 0, '1 to delete');
    await deploy(checkout(other, chart('a')), 0, '1 to delete');
  });

  test('with a file for each object is deployed from another folder', async () => {
    const filesOf = (...ids: string[]) => Object.fromEntries(manifestsOf((one) => ids.map((id) => aWorker(one, {}, id)))
      .map((object) => [`${object.kind}.${object.metadata.name}.k8s.yaml`, object]));
    await deploy(folderWith(filesOf('a', 'b')));

    await deploy(folderWith(filesOf('a')), 0, 'deleted Deployment shop/b');
  });
});

describe('a Job', () => {
  function job(item: Partial<Item> = {}, ttlSecondsAfterFinished?: number) {
    const [{ metadata, spec }] = app('migrate', item);
    const template = { spec: { ...spec.template.spec, restartPolicy: 'Never' } };
    return [{ apiVersion: 'batch/v1', kind: 'Job', metadata, spec: { template, ttlSecondsAfterFinished } }];
  }

  test('that is deleted as soon as it ends is judged by its event', async () => {
    await deploy(shop(app('api'), job({}, 0)));
    await deploy(shop(app('api'), job({ fault: 'crash' }, 0)), 1, /the Job migrate has failed.*not rolled back/s);
  });

  test('that another client has deleted may have run', async () => {
    await deploy(shop(app('api')));
    mockWorld.meanwhile = (call) => call === 'label 1' && mockWorld.cluster.objects.delete('Job/one/migrate');

    await deploy(shop(app('api', { fault: 'crash' }), job()), 1, 'Job one/migrate has started');
  });

  test('of the previous version prevents a rollback only if this apply has run it again', async () => {
    await deploy(shop(app('api'), job()));
    await deploy(shop(app('api', { fault: 'crash' }), job()), 1, 'Failed, and rolled back');
    await mockWorld.kubectl('delete', job());

    await deploy(shop(app('api', { fault: 'crash' }), job()), 1, 'Job one/migrate has started');
  });
});

test.each(['Secret/one/keys', 'Deployment/one/api'])('%s isn\'t deployed while it is being deleted', async (id) => {
  await deploy(shop(app('api'), keys(1)));
  mockWorld.cluster.objects.get(id)!.metadata.deletionTimestamp = '2001-01-01T00:00:00Z';

  await deploy(shop(app('api'), keys(1)), 2, 'is being deleted');
  mockWorld.cluster.objects.delete(id);
  await deploy(shop(app('api'), keys(1)));
});

test('a removed StatefulSet keeps the objects that select its pods, until it is deleted', async () => {
  const object = (apiVersion: string, kind: string, name: string, spec: object) =>
    ({ apiVersion, kind, metadata: { name, namespace: 'one' }, spec });
  const [[{ spec }], [claim]] = [app('db'), app('data', { type: 'volume' })];
  const set = object('apps/v1', 'StatefulSet', 'db', { ...spec, replicas: 0, volumeClaimTemplates: [claim] });
  await deploy(shop(app('api'), [
    set,
    object('v1', 'Service', 'peers', { selector: spec.selector.matchLabels, ports: [{ port: 1 }] }),
    object('networking.k8s.io/v1', 'NetworkPolicy', 'guard', { podSelector: spec.selector }),
    object('networking.k8s.io/v1', 'NetworkPolicy', 'all', { podSelector: {} }),
  ]));

  await deploy(shop(app('api')), 0, 'StatefulSet one/db uses it', '--allow=data-removed');
  expect(await running()).toBe('api,db,guard,peers');
  await mockWorld.kubectl('delete', [set]);
  await deploy(shop(app('api')));
  expect(await running()).toBe('api');
});

test.each(['all.yaml', 'shop.k8s.yaml'])('%s of a stage prunes nothing of one that it reaches into', async (file) => {
  const stage = (namespace: string) => [app('api', { namespace }), app('web', { namespace }), app('agent')].flat();
  const folder = folderWith({ [file]: stage('one') });
  await deploy(folder);
  writeFileSync(join(folder, file), JSON.stringify(stage('two')));

  await deploy(folder, 0, 'one/agent is shared with');
  expect(await running()).toBe('agent,api,api,web,web');
});

describe('a chart', () => {
  test('keeps its objects without its record', async () => {
    await deploy(shop(keys(1)));
    mockWorld.cluster.objects.delete(`Secret/one/${RECORD}`);

    await deploy(folderWith({ 'blog.k8s.yaml': keys(2) }), 2, 'another chart in the namespace one');
    await deploy(shop(keys(2)));
  });

  test.each(['0.2.0', '0.3.0'])('is rolled back and pruned by a record of version %s', async (version) => {
    await deploy(shop(app('api'), app('old')));
    await asOfRelease(version, 'shop');

    await deploy(shop(app('api', { fault: 'crash' })), 1, 'Failed, and rolled back');
    await deploy(shop(app('api')), 0, 'deleted Deployment one/old');
  });

  test('is rolled back again beside the Secret that a failed deploy has left', async () => {
    await deploy(shop(app('api')));
    await deploy(shop(app('api', { fault: 'crash' }), keys(1)), 1, 'Failed, and rolled back');
    await deploy(shop(app('api', { fault: 'crash' }), keys(1)), 1, 'Failed, and rolled back');
  });

  test('is not rolled back to a version that had stopped working', async () => {
    await deploy(shop(app('api')));
    Object.assign(live('Deployment/one/api'), { status: { observedGeneration: 0 } });

    await deploy(shop(app('api', { fault: 'crash' })), 1, 'one/api wasn\'t healthy before');
  });

  test('is only read if it is unchanged, from whatever folder', async () => {
    await deploy(folderWith({ 'shop.k8s.yaml': app('api') }));
    await deploy(shop(app('api')), 0, /--namespace is two, but objects name one.*Up to date/s, '--namespace=two',
      '--allow=other-namespace');

    expect(mockWorld.calls).toEqual(['config', 'api-resources', 'get', 'get']);
  });
});

test('the first deploy after a plain apply stops at renamed data, until that is accepted once', async () => {
  await mockWorld.kubectl('apply', app('db', { type: 'volume' }));
  const renamed = shop(app('db-2', { type: 'volume' }));

  await deploy(renamed, 1, '--allow data-renamed');
  await deploy(renamed, 0, 'no record proves', '--allow=data-renamed', '--allow=volume-replaced');
  await deploy(renamed, 0, 'Up to date');
  expect(await running()).toBe('db,db,db-2,db-2');
});

test.each(['kapp.k14s.io/app', 'applyset.kubernetes.io/part-of'])('an object with %s is taken once', async (label) => {
  const [secret] = keys(1);
  await mockWorld.kubectl('apply', [secret]);
  mockWorld.cluster.kubectl(['label', `${label}=1`], JSON.stringify(secret));

  await deploy(shop(keys(2)), 2, 'with --take-over');
  await deploy(shop(keys(2)), 0, '', '--take-over');
  await deploy(shop(keys(3)));
});

test.each([['Secret', keys(1)[0]], ['claim', app('data', { type: 'volume' })[0]]])(
  'the owner of a %s remains for as long as it owns it', async (_, data) => {
    await deploy(shop(app('api'), app('old')));
    const ownerReferences = [{ uid: mockWorld.cluster.objects.get('Deployment/one/old')!.metadata.uid }];
    await mockWorld.kubectl('create', [{ ...data, metadata: { ...data.metadata, ownerReferences } }]);

    await deploy(shop(app('api')), 0, /0 to delete.*would be deleted with it/s);
    await mockWorld.kubectl('delete', [data]);
    await deploy(shop(app('api')), 0, 'deleted Deployment one/old');
  });

test.each([['Job', '0 to delete'], ['Pod', '1 to delete']])('the owner of a %s with a claim: %s', async (kind, plan) => {
  await deploy(shop(app('api'), settings(1)));
  const [claim, { spec: { template } }] = app('data', { type: 'volume' });
  const ownedBy = (id: string) => ({ ...claim.metadata, ownerReferences: [{ uid: live(id).metadata.uid }] });
  const child = kind === 'Job' ? { apiVersion: 'batch/v1', spec: { template } } : { apiVersion: 'v1', spec: template.spec };
  await mockWorld.kubectl('create', [{ ...child, kind, metadata: ownedBy('ConfigMap/one/settings') }]);
  await mockWorld.kubectl('create', [{ ...claim, metadata: ownedBy(`${kind}/one/data`) }]);

  await deploy(shop(app('api')), 0, plan);
});

test.each(['version', 'offset'])('a ConfigMap remains if an app has written its key %s', async (key) => {
  await deploy(shop(app('api'), settings(1)));
  live('ConfigMap/one/settings').data[key] = '7';

  await deploy(shop(app('api')), 0, /0 to delete.*it may hold data/s);
});

describe('the server of a removed', () => {
  const service = { name: 'hook', namespace: 'one' };
  const spec = { selector: { name: 'hook' }, ports: [{ port: 443 }] };

  test.each<[string, string, object]>([
    ['APIService', 'apiregistration', { spec: { service } }],
    ['ValidatingWebhookConfiguration', 'admissionregistration', { webhooks: [{ name: 'a', clientConfig: { service } }] }],
  ])('%s remains until that is deleted', async (kind, group, fields) => {
    const caller = { apiVersion: `${group}.k8s.io/v1`, kind, metadata: { name: 'caller' }, ...fields };
    await deploy(shop(app('api'), app('hook'), [caller, { apiVersion: 'v1', kind: 'Service', metadata: service, spec }]));

    await deploy(shop(app('api')), 0, /0 to delete.*caller uses it/s);
    await deploy(shop(app('api')), 0, 'Up to date');
    await mockWorld.kubectl('delete', [caller]);
    await deploy(shop(app('api')));
    expect(await running()).toBe('api');
  });
});

test('the failure of another app starts no old pod on a claim whose app has been updated', async () => {
  const [first, second] = [false, true].map((converts) => app('db', { type: 'volume', converts }));
  await deploy(shop(app('api'), first));

  await deploy(shop(app('api', { fault: 'crash' }), second), 1, /not rolled back.*may have converted/s);
});

test('a ServiceAccount keeps its rights for as long as a workload uses it', async () => {
  const [metadata, apiVersion] = [{ name: 'a', namespace: 'one' }, 'rbac.authorization.k8s.io/v1'];
  const [roleRef, ...subjects] = ['Role', 'ServiceAccount'].map((kind) => ({ kind, name: 'a' }));
  const user = app('user');
  user[0].spec.template.spec.serviceAccountName = 'a';
  await mockWorld.kubectl('apply', user);
  await deploy(shop(app('api'), [
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
    { apiVersion, kind: 'Role', metadata },
    { apiVersion, kind: 'RoleBinding', metadata, roleRef, subjects },
  ]));

  await deploy(shop(app('api')), 0, '0 to delete', '--allow=reference-broken');
  await mockWorld.kubectl('delete', user);
  await deploy(shop(app('api')), 0, '3 to delete');
});

describe('a change by another client', () => {
  test.each([['api', 1], ['old', 1], ['new', 2]])('of %s during the prompt is restored', async (name, prompts) => {
    await deploy(shop(app('api'), app('old')));
    mockWorld.confirm = jest.fn(() => mockWorld.kubectl('apply', app(name, { version: 2 })).then(() => true));

    await deploy(shop(app('api', { version: 3, fault: 'crash' }), app('new', { fault: 'crash' })), 1, 'and rolled back');
    expect(versionOf(live(`Deployment/one/${name}`))).toBe(2);
    expect(mockWorld.confirm).toHaveBeenCalledTimes(prompts);
  });

  test.each<[string, (object: any) => unknown]>([
    ['ConfigMap/one/settings', ({ data }) => data.version = '2'],
    ['Deployment/one/api', ({ spec }) => spec.template.spec.terminationGracePeriodSeconds = 9],
    ['Deployment/one/api', ({ spec }) => spec.replicas = 5],
    ['Deployment/one/api', ({ metadata }) => metadata.annotations['meta.helm.sh/release-name'] = 'api'],
    ['Deployment/one/new', ({ spec }) => spec.template.spec.containers[0].args = ['--hotfix']],
  ])('of %s during the rollout prevents a rollback', async (id, edit) => {
    await deploy(shop(app('api'), app('old'), keys(1), settings(1)));
    mockWorld.meanwhile = (call) => call === 'apply 1' && edit(live(id));

    const next = shop(app('api', { version: 2 }), app('new', { fault: 'crash' }), keys(1), settings(3));
    await deploy(next, 1, 'was changed or deleted during this deploy');
  });

  test('of objects that the deploy hasn\'t changed outlasts its rollback', async () => {
    await deploy(shop(app('api'), app('old'), keys(1)));
    const edit = () => [live('Deployment/one/old').spec.replicas = 5, live('Secret/one/keys').data.version = 'Mg=='];
    mockWorld.meanwhile = (call) => call === 'apply 1' && edit();

    await deploy(shop(app('api', { fault: 'crash' }), keys(1)), 1, 'and rolled back');
    expect([live('Deployment/one/old').spec.replicas, live('Secret/one/keys').data.version]).toEqual([5, 'Mg==']);
  });

  test.each([[1, 2], [2, 0], [3, 2]])('that sets a ConfigMap to version %i gives the exit code %i', async (version, code) => {
    await deploy(shop(app('api'), settings(1)));
    const [{ data }] = settings(version);
    mockWorld.meanwhile = (call) => call === 'apply 1' && Object.assign(live('ConfigMap/one/settings'), { data });

    await deploy(shop(app('api'), settings(2)), code);
  });

  test.each([['list', 2], ['get', 0]])('that restores a Role whose verb becomes %s gives %i', async (verb, code) => {
    const rules = (one: string) => ({ rules: [{ apiGroups: [''], resources: ['pods'], verbs: [one] }] });
    const role = (one: string) => plain('rbac.authorization.k8s.io/v1', 'Role', rules(one));
    const edit = () => Object.assign(live('Role/one/plain'), rules('watch'));
    await deploy(shop(app('api'), role('get')));
    edit();
    mockWorld.meanwhile = (call) => call === 'apply 1' && edit();

    await deploy(shop(app('api'), role(verb)), code);
  });

  test('that undoes the rollout is no success, and nothing is pruned', async () => {
    const [first] = app('api');
    first.spec.template.spec.containers[0].args = ['--old'];
    await deploy(shop([first], app('old')));
    mockWorld.meanwhile = (call) =>
      call === 'apply 1' && Object.assign(mockWorld.cluster.objects.get('Deployment/one/api')!, { spec: first.spec });

    await deploy(shop(app('api')), 2, 'one/api has got another version');
    expect(await running()).toBe('api,old');
  });
});

test('a Secret that has left its chart is taken once', async () => {
  const blog = (version: number) => folderWith({ 'blog.k8s.yaml': [...app('blog'), ...keys(version)] });
  await deploy(shop(app('api'), keys(1)));
  await deploy(shop(app('api')));

  await deploy(blog(2), 2, 'was deployed with the chart shop');
  await deploy(blog(2), 0, 'is taken from', '--take-over');
  await deploy(blog(3));
});

test('an exported object is marked only after its apply, which checks its resourceVersion', async () => {
  await mockWorld.kubectl('create', settings(1));
  await deploy(shop([{ ...settings(2)[0], metadata: live('ConfigMap/one/settings').metadata }]));

  expect(mockWorld.calls.filter((verb) => ['apply', 'label'].includes(verb))).toEqual(['apply', 'label']);
});

test('the Secret of an operator is taken once', async () => {
  await mockWorld.kubectl('create', keys(1));
  live('Secret/one/keys').metadata.ownerReferences = [{ kind: 'Cluster', name: 'db', uid: 'db' }];

  await deploy(shop(keys(2)), 2, 'the Cluster db');
  await deploy(shop(keys(2)), 0, '', '--take-over');
});

test('an issuer remains for as long as a certificate names it', async () => {
  const certificate = plain('cert-manager.io/v1', 'Certificate', { spec: { secretName: 'a', issuerRef: { name: 'plain' } } });
  await deploy(shop(app('api'), plain('cert-manager.io/v1', 'Issuer', { spec: { selfSigned: {} } })));
  await mockWorld.kubectl('apply', certificate);

  await deploy(shop(app('api')), 0, '0 to delete');
  await mockWorld.kubectl('delete', certificate);
  await deploy(shop(app('api')), 0, '1 to delete');
});

test('two forms of an object are an error that can be accepted', async () => {
  const folder = folderWith({ '0000-shop.k8s.yaml': app('api', { version: 2 }), 'shop.k8s.yaml': app('api') });

  await deploy(folder, 1, /differs between \S+0000-shop.k8s.yaml:1, \S+shop.k8s.yaml:1/);
  await deploy(folder, 0, 'Deployed', '--allow=duplicate-object');
});

test.each([['shop', 0], ['blog', 0], ['no source', 1]])('the owner of an object of %s: %i to delete', async (chart, count) => {
  const child = plain('v1', 'ConfigMap', {});
  const rest = [...app('api'), ...chart === 'shop' ? child : []];
  await mockWorld.kubectl('create', child);
  await deploy(folderWith({ 'blog.k8s.yaml': [...app('blog'), ...chart === 'blog' ? child : []] }));
  await deploy(shop(rest, app('owner')));
  const { uid, labels } = live('Deployment/one/owner').metadata;
  const { metadata } = live('ConfigMap/one/plain');
  Object.assign(metadata, { labels: { ...metadata.labels, ...labels }, ownerReferences: [{ kind: 'Deployment', uid }] });

  await deploy(shop(rest), 0, `${count} to delete`, '--dry-run');
});

test.each([[2, 2], [1, 0]])('a third value in a key of version %i gives %i', async (version, code) => {
  await deploy(shop(app('api'), settings(1)));
  mockWorld.meanwhile = (call) => call === 'apply 1' && Object.assign(live('ConfigMap/one/settings'), { data: { version: '3' } });

  await deploy(shop(app('api', { version: 2 }), settings(version)), code);
});

test('empty blocks of labels and annotations are accepted', async () => {
  const objects = [...app('api'), ...settings(1)];
  objects.forEach(({ metadata }) => Object.assign(metadata, { labels: null, annotations: null }));

  await deploy(shop(objects), 0, 'Deployed');
  await deploy(shop(objects), 0, 'Up to date');
});

test('blocks that a template has left empty stop no deploy, rollback or pruning', async () => {
  const emptied = (...apps: any[][]) => shop(...apps.map((objects) => {
    const { spec } = objects[objects.length - 1];
    const blocks: [any, string][] = [
      [spec, 'strategy'],
      [spec.template.metadata, 'annotations'],
      [spec.template.spec, 'affinity imagePullSecrets initContainers nodeSelector securityContext tolerations volumes'],
      [spec.template.spec.containers[0], 'args env envFrom livenessProbe ports resources volumeMounts'],
    ];
    blocks.forEach(([parent, keys]) => keys.split(' ').forEach((key) => parent[key] ??= null));
    return objects;
  }));
  await deploy(emptied(app('api'), app('worker'), app('data', { type: 'volume' })));

  await deploy(emptied(app('api', { fault: 'crash' }), app('data', { type: 'volume' })), 1, 'and rolled back');
  await deploy(emptied(app('api'), app('data', { type: 'volume' })), 0, 'deleted Deployment');
});
