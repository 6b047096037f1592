import { ApiObject, JsonPatch } from 'cdk8s';
import { Patch, PatternApp, StatelessWebAppProps } from '../../../lib';
import { objectOf, objectsOf } from '../../declared';
import { HOME, aChart, aLenientChart, aDatabase, aScheduledJob, aStatefulApp, aWebApp } from '../../given';
import { hostileValues } from '../../hostile/values';
import { KUBERNETES_MINORS, schemaErrors } from '../../schemas/kubernetes-schema';
import { sampleOf } from '../../sweep';

const untyped = (value: unknown): any => value;
const TEMPLATE = '/spec/template';
const inPod = (spec: object) => ({ spec: { template: { spec } } });

/** The rendered Deployment of a patched app. */
function patched(patch: (app: ReturnType<typeof aWebApp>) => void, props: Partial<StatelessWebAppProps> = {}): any {
  const app = aWebApp(aLenientChart(), props);
  patch(app);
  return objectOf(app, 'Deployment', 'api');
}

const warnings: string[] = [];
beforeEach(() => {
  warnings.length = 0;
  jest.spyOn(console, 'warn').mockImplementation((message) => warnings.push(message));
});
afterEach(() => jest.restoreAllMocks());

describe('several patches of the same map', () => {
  const plain = patched(() => undefined);

  test.each<[string, (app: ReturnType<typeof aWebApp>) => void]>([
    ['patches', (app) => {
      app.deployment.addJsonPatch(JsonPatch.add(`${TEMPLATE}/metadata/annotations`, { 'example.com/a': 'a' }));
      app.deployment.addJsonPatch(JsonPatch.add(`${TEMPLATE}/metadata/annotations`, { 'example.com/b': 'b' }));
    }],
    ['fragments', (app) => {
      Patch.of(app).merge({ spec: { template: { metadata: { annotations: { 'example.com/a': 'a' } } } } });
      Patch.of(app).merge({ spec: { template: { metadata: { annotations: { 'example.com/b': 'b' } } } } });
    }],
    ['a patch and a fragment', (app) => {
      app.deployment.addJsonPatch(JsonPatch.add(`${TEMPLATE}/metadata/annotations`, { 'example.com/a': 'a' }));
      Patch.of(app).merge({ spec: { template: { metadata: { annotations: { 'example.com/b': 'b' } } } } });
    }],
  ])('%s are merged with each other and with the library\'s values', (_, patch) => {
    expect(patched(patch).spec.template.metadata.annotations).toEqual({ ...plain.spec.template.metadata.annotations, 'example.com/a': 'a', 'example.com/b': 'b' });
  });

  test('a replacement removes other entries', () => {
    const { annotations } = patched((app) => app.deployment.addJsonPatch(JsonPatch.replace(`${TEMPLATE}/metadata/annotations`, { 'example.com/a': 'a' }))).spec.template.metadata;
    expect(annotations).toEqual({ 'example.com/a': 'a' });
  });

  test('an object with related fields is replaced as a whole', () => {
    const { strategy } = patched((app) => app.deployment.addJsonPatch(JsonPatch.add('/spec/strategy', { type: 'Recreate' }))).spec;
    expect(strategy).toEqual({ type: 'Recreate' });
  });

  test('a missing list or map is created when an entry is added', () => {
    const { metadata, spec } = patched((app) => app.deployment.addJsonPatch(
      JsonPatch.add(`${TEMPLATE}/spec/containers/0/env/-`, { name: 'A', value: 'a' }),
      JsonPatch.add(`${TEMPLATE}/spec/containers/0/env/-`, { name: 'B', value: 'b' }),
    ));
    expect(spec.template.spec.containers[0].env).toEqual([HOME, { name: 'A', value: 'a' }, { name: 'B', value: 'b' }]);
    expect(metadata.annotations).toEqual(plain.metadata.annotations);
    const app = aWebApp(aLenientChart());
    app.service.addJsonPatch(JsonPatch.add('/metadata/annotations/example.com~1a', 'a'));
    expect(objectOf(app, 'Service', 'api').metadata.annotations).toEqual({ 'example.com/a': 'a' });
  });
});

describe('Patch.merge', () => {
  test('merges containers, variables, mounts and ports by their keys', () => {
    const plain = patched(() => undefined, { env: { MODE: 'a', LEVEL: 'info' } }).spec.template.spec;
    const { containers, volumes } = patched((app) => Patch.of(app).merge(inPod({
      containers: [{
        name: 'api', stdin: true, env: [{ name: 'MODE', value: 'b' }, { name: 'LEVEL', $patch: 'delete' }], volumeMounts: [{ mountPath: '/opt', name: 'more' }],
        ports: [{ containerPort: 8080, hostIP: '127.0.0.1' }],
      }],
      volumes: [{ name: 'more', emptyDir: {} }],
    })), { env: { MODE: 'a', LEVEL: 'info' } }).spec.template.spec;
    expect(containers).toHaveLength(1);
    expect(containers[0]).toEqual({
      ...plain.containers[0], stdin: true, env: [{ name: 'MODE', value: 'b' }, HOME],
      volumeMounts: [...plain.containers[0].volumeMounts, { mountPath: '/opt', name: 'more' }],
      ports: [{ containerPort: 8080, hostIP: '127.0.0.1', name: 'http', protocol: 'TCP' }],
    });
    expect(volumes).toEqual([...plain.volumes, { name: 'more', emptyDir: {} }]);
  });

  test('removes fields with null, and supports delete and replace directives', () => {
    const { spec } = patched((app) => Patch.of(app).merge({
      spec: { revisionHistoryLimit: null, strategy: { $patch: 'replace', type: 'Recreate' }, template: { spec: {
        affinity: { $patch: 'delete' }, volumes: [{ $patch: 'replace' }, { name: 'tmp', emptyDir: { medium: 'Memory' } }],
      } } },
    }));
    expect(spec).not.toHaveProperty('revisionHistoryLimit');
    expect(spec.strategy).toEqual({ type: 'Recreate' });
    expect(spec.template.spec).not.toHaveProperty('affinity');
    expect(spec.template.spec.volumes).toEqual([{ name: 'tmp', emptyDir: { medium: 'Memory' } }]);
  });

  test('replaces lists without a merge key', () => {
    const tolerations = [{ key: 'dedicated', operator: 'Exists' }];
    expect(patched((app) => Patch.of(app).merge(inPod({ tolerations }))).spec.template.spec.tolerations).toEqual(tolerations);
  });

  test('supports every object of the library, and the results are valid for Kubernetes', () => {
    const chart = aChart();
    const [app, orders, queue] = [aWebApp(chart), aDatabase(chart), aStatefulApp(chart)];
    Patch.of(orders).merge(inPod({ shareProcessNamespace: true }));
    Patch.of(queue.statefulSet).merge({ spec: { ordinals: { start: 0 } } });
    Patch.of(app.service).merge({ spec: { trafficDistribution: 'PreferClose' } });
    Patch.of(app.networkPolicy.resource).merge({ metadata: { annotations: { 'example.com/owner': 'shop' } } });
    const objects = objectsOf(chart);
    expect(KUBERNETES_MINORS.flatMap((minor) => objects.flatMap((object) => schemaErrors(object, minor)))).toEqual([]);
    expect(JSON.stringify(objects)).toMatch(/shareProcessNamespace.*ordinals|ordinals.*shareProcessNamespace/);
  });

  test('output doesn\'t depend on the order of the fragment\'s fields', () => {
    const textOf = (fragment: object) => {
      const app = new PatternApp();
      Patch.of(aWebApp(aChart('shop', app))).merge(fragment as any);
      return app.synthYaml();
    };
    expect(textOf(inPod({ hostUsers: false, shareProcessNamespace: true }))).toBe(textOf(inPod({ shareProcessNamespace: true, hostUsers: false })));
  });

  test('copies the fragment', () => {
    const pod: any = { shareProcessNamespace: true };
    const { spec } = patched((app) => {
      Patch.of(app).merge(inPod(pod));
      pod.shareProcessNamespace = false;
    });
    expect(spec.template.spec.shareProcessNamespace).toBe(true);
  });

  test.each(sampleOf([...hostileValues().entries()], 5))('rejects hostile value %d with an error message, or renders it', (_, value) => {
    try {
      const { spec } = patched((app) => Patch.of(app).merge(untyped({ spec: { template: { metadata: { annotations: { a: value } } } } })));
      expect(typeof value === 'string' ? JSON.stringify(spec) : '').toContain(typeof value === 'string' ? JSON.stringify(value).slice(1, -1) : '');
    } catch (error) {
      expect((error as Error).message).toMatch(/^\[shop\/api[^\]]*\] \S/);
    }
  });
});

describe('linter exemptions and patches', () => {
  const skips = (object: any) => Object.entries<string>(object.metadata.annotations).filter(([key]) => key.startsWith('checkov.io')).map(([, text]) => text.split('=')[0]);

  test('exemptions remain when annotations are patched', () => {
    const plain = skips(patched(() => undefined));
    expect(plain).not.toEqual([]);
    expect(skips(patched((app) => app.deployment.addJsonPatch(JsonPatch.add('/metadata/annotations', { 'example.com/a': 'a' }))))).toEqual(plain);
  });

  test('a patch can add exemptions with a reason', () => {
    const { metadata } = patched((app) => Patch.of(app).merge(inPod({
      securityContext: { runAsUser: 101 }, containers: [{ name: 'api', envFrom: [{ secretRef: { name: 'mail' } }] }],
    })));
    expect(skips({ metadata })).toEqual(expect.arrayContaining(['CKV_K8S_35', 'CKV_K8S_40']));
    expect(metadata.annotations['kube-score/ignore'].split(',')).toContain('container-security-context-user-group-id');
  });

  test('exemptions of the user are rendered once', () => {
    const reason = 'it builds its pages at the start';
    const merge = (app: ReturnType<typeof aWebApp>) => Patch.of(app).merge(
      inPod({ containers: [{ name: 'api', securityContext: { readOnlyRootFilesystem: false } }] }),
      { exemptions: [{ kubeScore: 'container-security-context-readonlyrootfilesystem', checkov: 'CKV_K8S_22', reason }, { checkov: 'CKV_K8S_43', reason }] },
    );
    const { annotations } = patched(merge).metadata;
    expect(Object.values(annotations)).toContain(`CKV_K8S_22=${reason}`);
    const all = skips({ metadata: { annotations } });
    expect(new Set(all).size).toBe(all.length);
    expect(Object.keys(annotations).filter((key) => key.startsWith('checkov.io'))).toEqual(all.map((_, i) => `checkov.io/skip${i + 1}`));
  });
});

describe('patches of fields that have a prop', () => {
  test.each<[string, string, (app: ReturnType<typeof aWebApp>) => void]>([
    ['scheduling.priorityClass', `the patched '${TEMPLATE}/spec/priorityClassName'`, (app) => app.deployment.addJsonPatch(JsonPatch.add(`${TEMPLATE}/spec/priorityClassName`, 'high'))],
    ['env or variables', `the fragment's '${TEMPLATE}/spec/containers/api/env/A/value'`, (app) => Patch.of(app).merge(inPod({ containers: [{ name: 'api', env: [{ name: 'A', value: 'a' }] }] }))],
    ['metadata.podAnnotations', `the fragment's '${TEMPLATE}/metadata/annotations/example.com~1a'`, (app) => Patch.of(app).merge({ spec: { template: { metadata: { annotations: { 'example.com/a': 'a' } } } } })],
    ['init or sidecars', `the patched '${TEMPLATE}/spec/initContainers'`, (app) => app.deployment.addJsonPatch(JsonPatch.add(`${TEMPLATE}/spec/initContainers`, [{ name: 'a', image: 'a:1' }]))],
    ['ports or service', 'the patched \'/spec/sessionAffinity\'', (app) => app.service.addJsonPatch(JsonPatch.add('/spec/sessionAffinity', 'ClientIP'))],
    ['rollout', 'the patched \'/spec/strategy\'', (app) => app.deployment.addJsonPatch(JsonPatch.add('/spec/strategy', { type: 'Recreate' }))],
  ])('a warning names %s', (prop, what, patch) => {
    patched(patch);
    expect(warnings).toEqual([expect.stringContaining(`${what} bypasses ${prop}, which is validated and also updates related objects: use the prop if possible`)]);
  });

  test('fields of a CronJob\'s pods are recognized, and other containers and fields aren\'t', () => {
    const chart = aLenientChart();
    const [job, app] = [aScheduledJob(chart), aWebApp(chart)];
    job.cronJob.addJsonPatch(JsonPatch.add('/spec/jobTemplate/spec/template/spec/runtimeClassName', 'gvisor'));
    Patch.of(app).merge(inPod({ shareProcessNamespace: true, containers: [{ name: 'other', image: 'a:1' }] }));
    objectsOf(chart);
    expect(warnings).toEqual([expect.stringContaining('bypasses scheduling.runtimeClass')]);
  });
});

describe('patches with mistakes', () => {
  const deployment = '[shop/api/Workload/Resource]';
  const json = (...patches: JsonPatch[]) => () => patched((app) => app.deployment.addJsonPatch(...patches));
  const merge = (fragment: unknown, options?: unknown) => () => patched((app) => Patch.of(app).merge(untyped(fragment), untyped(options)));

  test.each<[string, () => unknown, string]>([
    ['a patch without a change', json(JsonPatch.replace('/spec/replicas', 2)), `${deployment} the patch replace '/spec/replicas' changes nothing: the object already has this value, so leave it out`],
    ['a fragment without a change', merge({ spec: { replicas: 2 } }),
      `${deployment} the fragment {"spec":{"replicas":2}} changes nothing: the object already has this value, so leave it out`],
    ['an empty fragment', merge({}), `${deployment} the fragment {} changes nothing: the object already has this value, so leave it out`],
    ['the deletion of a missing field', merge({ spec: { paused: null } }), `${deployment} the fragment {"spec":{"paused":null}} changes nothing: the object already has this value, so leave it out`],
    ['a patch that a later one reverts', json(JsonPatch.replace('/spec/replicas', 3), JsonPatch.replace('/spec/replicas', 4)),
      `${deployment} the patch replace '/spec/replicas' changes nothing: another patch undoes it, so leave one of them out`],
    ['a missing field', json(JsonPatch.replace('/spec/replica', 3)),
      `${deployment} the patch replace '/spec/replica' refers to '/spec/replica', which doesn't exist: '/spec' has minReadySeconds, progressDeadlineSeconds, replicas, revisionHistoryLimit, selector, strategy, template, so correct the path, or use JsonPatch.add()`],
    ['the removal of a missing field', json(JsonPatch.remove('/spec/strategy/rolling')),
      `${deployment} the patch remove '/spec/strategy/rolling' refers to '/spec/strategy/rolling', which doesn't exist: '/spec/strategy' has rollingUpdate, type, so correct the path, or leave the patch out`],
    ['a repeated patch', json(JsonPatch.add('/spec/paused', true), JsonPatch.add('/spec/paused', true)),
      `${deployment} the patch add '/spec/paused' changes nothing: the object already has this value, so leave it out`],
  ])('%s causes one warning', (_, render, warning) => {
    render();
    expect(warnings.filter((line) => !line.includes(' bypasses '))).toEqual([expect.stringContaining(`warning: ${warning} (to accept`)]);
  });

  test.each([
    ['an unchanged value', [JsonPatch.replace('/spec/replicas', 2)]],
    ['a value that is replaced twice', [JsonPatch.replace('/spec/replicas', 3), JsonPatch.replace('/spec/replicas', 4)]],
    ['a missing field', [JsonPatch.replace('/spec/paused', true)]],
    ['the removal of a missing field', [JsonPatch.remove('/spec/paused')]],
  ])('%s has the same result as in cdk8s', (_, patches) => {
    expect(json(...patches)()).toEqual(JsonPatch.apply(json()(), ...patches));
  });

  test.each<[string, () => unknown, string]>([
    ['a missing element', json(JsonPatch.replace(`${TEMPLATE}/spec/containers/3`, {})),
      `${deployment} the patch replace '${TEMPLATE}/spec/containers/3' refers to '${TEMPLATE}/spec/containers/3', which doesn't exist: '${TEMPLATE}/spec/containers' has 0, so correct the path, or use JsonPatch.add()`],
    ['a missing parent', json(JsonPatch.add('/spec/pod/spec/hostUsers', false)),
      `${deployment} the patch add '/spec/pod/spec/hostUsers' refers to '/spec/pod/spec', which doesn't exist: '/spec' has minReadySeconds, progressDeadlineSeconds, replicas, revisionHistoryLimit, selector, strategy, template, so correct the path, or use JsonPatch.add()`],
    ['the copy of a missing field', json(JsonPatch.copy('/spec/foo', '/spec/bar')),
      `${deployment} the patch copy '/spec/bar' refers to '/spec/foo', which doesn't exist: '/spec' has minReadySeconds, progressDeadlineSeconds, replicas, revisionHistoryLimit, selector, strategy, template, so correct the path, or use JsonPatch.add()`],
    ['a test that fails', json(JsonPatch.test('/spec/replicas', 3)), `${deployment} the patch test '/spec/replicas' fails: expected 3, got 2`],
    ['an invalid path', json(JsonPatch.add('spec/replicas', 3)), `${deployment} the patch add 'spec/replicas' has no path that begins with '/': give it one such as '/spec/replicas'`],
    ['a value that JSON doesn\'t support', json(JsonPatch.add('/spec/replicas', NaN)),
      `${deployment} the patch add '/spec/replicas': its value must be a JSON value, got NaN: use strings, numbers, lists and objects`],
    ['no value', json(JsonPatch.add('/spec/replicas', undefined)), `${deployment} the patch add '/spec/replicas' has no value: give it one, or use JsonPatch.remove()`],
    ['no patch', json(untyped({ op: 'add', path: '/spec/replicas', value: 3 })),
      `${deployment} a patch must be made by a factory such as JsonPatch.add(), got { op: 'add', path: '/spec/replicas', value: 3 }`],
    ['an invalid fragment', merge('spec'), `${deployment} Patch.merge(): the fragment must be an object such as { spec: { replicas: 3 } }, got 'spec'`],
    ['a fragment with a kind', merge({ kind: 'DaemonSet' }), `${deployment} Patch.merge(): the fragment has kind, which cannot be patched: leave it out`],
    ['an unknown directive', merge({ spec: { $retainKeys: ['type'] } }),
      `${deployment} Patch.merge(): the fragment has $retainKeys: ['type'] in '/spec', which isn't a supported directive: use $patch with delete or replace`],
    ['a directive with an unknown value', merge({ spec: { $patch: 'merge' } }),
      `${deployment} Patch.merge(): the fragment has $patch: 'merge' in '/spec', which isn't a supported directive: use $patch with delete or replace`],
    ['an exemption without a reason', merge(inPod({ hostUsers: false }), { exemptions: [{ checkov: 'CKV_K8S_1' }] }),
      `${deployment} Patch.merge(): exemptions[0].reason is missing: explain why the finding is intended`],
    ['an undefined construct', () => Patch.of(untyped(undefined)), '[] Patch.of() needs an object or a construct of the library, got undefined: pass one, such as api.deployment'],
    ['a chart', () => Patch.of(aChart()),
      '[shop] Patch.of(): neither the construct nor its default child is an object of the library: pass one, such as api.deployment, and patch other objects with addJsonPatch()'],
    ['an object of another library', () => Patch.of(new ApiObject(aChart(), 'other', { apiVersion: 'v1', kind: 'Secret' })),
      '[shop/other] Patch.of(): neither the construct nor its default child is an object of the library: pass one, such as api.deployment, and patch other objects with addJsonPatch()'],
  ])('rejects %s', (_, build, error) => {
    expect(build).toThrow(new Error(error));
  });

  test('accepts a patch that a later patch depends on', () => {
    expect(patched((app) => app.deployment.addJsonPatch(
      JsonPatch.test('/spec/replicas', 2),
      JsonPatch.add('/spec/template/spec/dnsConfig', {}),
      JsonPatch.add('/spec/template/spec/dnsConfig/nameservers', ['203.0.113.7']),
    )).spec.template.spec.dnsConfig).toEqual({ nameservers: ['203.0.113.7'] });
  });
});
