import { readFileSync, readdirSync } from 'fs';
import { join } from 'path';
import { Duration, Size } from 'cdk8s';
import { AppSecret, Connection, Credentials, Durability, EngineSpec, Probe, ReplicatedDatabase, Variable, Volume, VolumeAttributesClass } from '../../lib';
import { MemoEngine } from './memo';
import { aBroker, aChart, aDatabase, aWebApp, objectOf, objectsOf, postgresql } from '../given';

const LIB = join(__dirname, '..', '..', 'lib');

const statefulSetOf = (spec: Partial<EngineSpec> = {}): any => objectOf(aBroker(aChart(), () => spec), 'StatefulSet', 'events');
const untyped = (value: unknown): any => value;

describe('a minimal engine', () => {
  const broker = aBroker(aChart());
  const objects = objectsOf(broker);

  test('the StatefulSet replaces members by ordinal', () => {
    expect(statefulSetOf().spec.updateStrategy).toEqual({ type: 'RollingUpdate' });
    expect(objects.filter(({ kind }) => kind === 'Deployment')).toEqual([]);
  });

  test('needs no token, Role, Secret or Job', () => {
    expect(statefulSetOf().spec.template.spec.automountServiceAccountToken).toBe(false);
    expect(objects.map(({ kind }) => kind)).toEqual(['ServiceAccount', 'Service', 'StatefulSet', 'PodDisruptionBudget', 'NetworkPolicy', 'Service']);
  });

  test('has one Service for all ready members', () => {
    expect(objectOf(broker, 'Service', 'events-client').spec.selector).toEqual({ 'app.kubernetes.io/instance': 'events', 'app.kubernetes.io/component': 'broker' });
  });

  test('only members can reach each other\'s internal ports', () => {
    const { ingress, egress } = objectOf(broker, 'NetworkPolicy', 'events').spec;
    expect(ingress.flatMap(({ ports }: any) => ports.map(({ port }: any) => port))).toEqual([7070]);
    expect(egress.filter(({ ports }: any) => ports.some(({ port }: any) => port === 7070))).toHaveLength(1);
  });

  test('allows port ranges between members', () => {
    const ports = [{ name: 'memo', port: 7070 }, { name: 'copies', port: 6000, endPort: 6063, betweenMembers: true }];
    const { ingress, egress } = objectOf(aBroker(aChart(), () => ({ ports })), 'NetworkPolicy', 'events').spec;
    const range = { protocol: 'TCP', port: 6000, endPort: 6063 };
    expect([ingress.flatMap((rule: any) => rule.ports), egress.at(-1).ports]).toEqual([[range], [range]]);
  });

  test('clients can reach all ports of its first Service, and no other', () => {
    const chart = aChart();
    const ports = [{ name: 'memo', port: 7070 }, { name: 'memos', port: 7071 }, { name: 'page', port: 7072 }];
    aWebApp(chart).connectTo(aBroker(chart, () => ({ ports, endpoints: [{ suffix: 'client', ports: ['memo', 'memos'] }, { suffix: 'page', ports: ['page'] }] })));
    const open = ({ spec }: any) => [...spec.ingress ?? [], ...spec.egress].flatMap((rule: any) => rule.ports.map(({ port }: any) => port));
    expect(open(objectOf(chart, 'NetworkPolicy', 'events')).filter((port) => port >= 7070 && port <= 7072)).toEqual([7070, 7071]);
    expect(open(objectOf(chart, 'NetworkPolicy', 'api')).filter((port) => port >= 7070 && port <= 7072)).toEqual([7070, 7071]);
  });
});

describe('permissions', () => {
  test('add a token, a Role and access to the API server', () => {
    const chart = aChart();
    aBroker(chart, () => ({ rights: [{ resource: 'pods', verbs: ['get'], names: ['events-0'] }] }));
    expect(objectOf(chart, 'StatefulSet', 'events').spec.template.spec.automountServiceAccountToken).toBe(true);
    expect(objectOf(chart, 'Role', 'events').rules).toEqual([{ apiGroups: [''], resources: ['pods'], resourceNames: ['events-0'], verbs: ['get'] }]);
    expect(objectOf(chart, 'NetworkPolicy', 'events').spec.egress.some(({ to, ports }: any) => to === undefined && ports[0].port === 443)).toBe(true);
  });

  test('no token is mounted without them', () => {
    expect(statefulSetOf({ rights: [] }).spec.template.spec.automountServiceAccountToken).toBe(false);
  });
});

describe('configuration files', () => {
  const annotationOf = (spec: Partial<EngineSpec>): any => statefulSetOf(spec).spec.template.metadata.annotations['cdk8s-patterns/config'];
  const folder = (text: string, reloadable?: string[]) => ({ folder: { name: 'settings', path: '/etc/memo', files: { 'memo.conf': text, 'other.conf': 'o' }, reloadable } });

  test('a change restarts the members', () => {
    expect(annotationOf(folder('b'))).not.toBe(annotationOf(folder('a')));
  });

  test('a change of a reloadable file doesn\'t, unless the engine requires it', () => {
    expect(annotationOf(folder('b', ['memo.conf']))).toBe(annotationOf(folder('a', ['memo.conf'])));
    expect(annotationOf({ ...folder('b', ['memo.conf']), restartFor: 'b' })).not.toBe(annotationOf({ ...folder('a', ['memo.conf']), restartFor: 'a' }));
  });

  test('there is no annotation without such files', () => {
    expect(Object.keys(statefulSetOf().spec.template.metadata.annotations)).not.toContain('cdk8s-patterns/config');
  });
});

describe('options that an engine doesn\'t support', () => {
  const attributes = VolumeAttributesClass.existing('fast');
  test.each<[string, (chart: any) => unknown, string]>([
    ['a durability', (chart) => aBroker(chart, undefined, { engine: new MemoEngine(undefined, '1', [Durability.BEST_EFFORT]), durability: Durability.ZERO_LOSS }),
      '[shop/events] durability is \'zero-loss\', which memo doesn\'t support: use best-effort'],
    ['durability with a single member', (chart) => aBroker(chart, undefined, { engine: new MemoEngine(undefined, '1', [Durability.ZERO_LOSS]), members: 1 }),
      '[shop/events] memo supports zero-loss, which needs other members to confirm a write, got members 1: use 3'],
    ['a controller', (chart) => aBroker(chart, undefined, { controllerResources: { cpu: '1' } }), '[shop/events] memo doesn\'t support controllerResources, because it has no controller: leave them out'],
    ['volume attributes without a controller', (chart) => aBroker(chart, undefined, { storage: { size: Size.gibibytes(1), volumeAttributes: attributes } }),
      '[shop/events] memo doesn\'t support storage.volumeAttributes, which only a controller applies: leave them out'],
    ['system credentials', (chart) => aBroker(chart, undefined, { systemCredentials: Credentials.fromSecret('mine') }),
      '[shop/events] memo doesn\'t support systemCredentials, because it has no system passwords: leave them out'],
    ['accounts', (chart) => aBroker(chart, undefined, { accounts: [{ name: 'app' }] }), '[shop/events] memo doesn\'t support authentication: leave accounts out'],
    ['databases', (chart) => aDatabase(chart, { engine: new MemoEngine() }), '[shop/orders] memo has no databases: use MessageBroker, or another engine'],
    ['messages', (chart) => aBroker(chart, undefined, { engine: postgresql() }), '[shop/events] postgresql is a database: use ReplicatedDatabase, or another engine'],
    ['a primary Service', (chart) => aDatabase(chart, { engine: new MemoEngine(() => ({ clientUri: 'memo://{username}:{password}@{host}/{database}' })) }).primaryService,
      '[shop/orders] memo has no Service \'primary\': use one of client'],
  ])('rejects %s with an error message', (_, build, error) => {
    expect(() => build(aChart())).toThrow(new Error(error));
  });

  test('defaults to the strongest supported durability', () => {
    const received: Durability[] = [];
    const engine = new MemoEngine(({ durability }) => {
      received.push(durability);
      return {};
    }, '1', [Durability.AVAILABLE, Durability.BEST_EFFORT]);
    aBroker(aChart(), undefined, { engine });
    expect(received).toEqual([Durability.AVAILABLE]);
  });
});

describe('invalid engine specs', () => {
  const wrong = (spec: unknown) => () => aBroker(aChart(), () => untyped(spec));
  test.each<[string, unknown, string]>([
    ['an image without a tag', { image: 'memo' }, 'engine.image has no tag, got \'memo\': name a version or a digest'],
    ['no command', { command: undefined }, 'engine.command is missing: name the program, because the entry point of the image isn\'t used'],
    ['a root user', { user: 0 }, 'engine.user must be a whole number from 1 to 2147483647, got 0'],
    ['no ports', { ports: [] }, 'engine.ports is empty: list the ports that members listen on'],
    ['a port without a name', { ports: [{ port: 1 }] }, 'engine.ports[0].name must have at most 15 lower-case letters, digits and \'-\', with at least one letter, got undefined: use a name such as \'grpc\''],
    ['a port range with a wrong end', { ports: [{ name: 'memo', port: 7070, endPort: 7070, betweenMembers: true }] },
      'engine.ports[0].endPort must be more than port (7070), got 7070: raise it, or leave it out'],
    ['a port range for clients', { ports: [{ name: 'memo', port: 7070, endPort: 7080 }] },
      'engine.ports[0] is a range, and not betweenMembers: ranges are only for traffic between members, so leave endPort out'],
    ['a dashboard panel without queries', { metrics: { port: 'memo', panels: [{ title: 'a', lines: {} }] } },
      'engine.metrics.panels[0].lines is empty: give it a query, or leave the panel out'],
    ['an exporter without its program', { metrics: { port: 'memo', exporter: { 'other.py': 'pass' } } },
      'engine.metrics.exporter has no exporter.py, which the sidecar runs: add it'],
    ['an exporter without a controller', { metrics: { port: 'memo', exporter: { 'exporter.py': 'pass' } } },
      'engine.metrics.exporter runs in the pod of the controller, and there is none: set engine.controller, or leave it out'],
    ['an exporter that replaces a program of the controller',
      { metrics: { port: 'memo', exporter: { 'exporter.py': 'pass', 'engine.py': 'a = 1' } }, controller: { programs: { 'engine.py': 'pass' } } },
      'engine.metrics.exporter has engine.py, which engine.controller.programs has with other content: give it another name'],
    ['an invalid connection target', { connections: { west: 5 } },
      'engine.connections: west needs something to connect to, got 5: pass a construct of this library or Connection.external()'],
    ['a connection without a name', { connections: { '': aWebApp(aChart()) } },
      'engine.connections: a name must be a DNS label (lower-case letters, digits and \'-\', starting with a letter), got \'\': use a name such as \'my-app\''],
    ['no endpoint', { endpoints: [] }, 'engine.endpoints is empty: declare the Service for clients'],
    ['an endpoint with an unknown port', { endpoints: [{ suffix: 'client', ports: ['http'] }] },
      'engine.endpoints[0].ports[0] must be the name of one of the engine\'s ports (memo), got \'http\''],
    ['a URL without a password', { clientUri: 'memo://{username}@{host}' },
      'engine.clientUri must have {username} and {password} in it, and no other brace, got \'memo://{username}@{host}\': write one such as \'nats://{username}:{password}@{host}:{port}\''],
    ['a URL with an unknown placeholder', { clientUri: 'memo://{user}:{password}@{host}' }, 'engine.clientUri has the unknown placeholder {user}: use username, password, host, port, database'],
    ['a JDBC URL with a password', { clientUri: 'memo://{username}:{password}@{host}/{database}', clientJdbc: 'jdbc:memo://{host}/{database}?password={password}' },
      'engine.clientJdbc has the unknown placeholder {password}: use host, port, database'],
    ['an invalid JDBC URL', { clientUri: 'memo://{username}:{password}@{host}', clientJdbc: 'memo://{host}' },
      'engine.clientJdbc must begin with \'jdbc:\', and have no other brace in it, got \'memo://{host}\': write one such as \'jdbc:mysql://{host}:{port}/{database}\''],
    ['a JDBC URL without credentials', { clientJdbc: 'jdbc:memo://{host}' }, 'an engine without authentication doesn\'t support engine.clientJdbc: give clientUri too, or leave it out'],
    ['a password in a file', { folder: { name: 'settings', path: '/etc/memo', files: { 'memo.conf': 'password = hunter2' } } },
      'engine.folder.files: memo.conf sets password, which looks like a secret and would be readable in the YAML: use connectTo, Variable.secret() or FileSource.secret(); if it isn\'t a secret, add it to noSecrets'],
    ['a termination grace period of half a second', { terminationGrace: Duration.millis(500) }, 'engine.terminationGrace must be a whole number of seconds, got 0.5'],
    ['a controller without programs', { controller: { programs: {} } }, 'engine.controller.programs is empty: give it a file, or leave it out'],
    ['a value that JSON doesn\'t support', { controller: { programs: { 'engine.py': '' }, config: { a: [1n] } } },
      'engine.controller.config.a.0 must be a JSON value, got 1n: use strings, numbers, lists and objects'],
    ['a reserved setting of the controller', { controller: { programs: { 'engine.py': '' }, config: { members: 3 } } },
      'engine.controller.config has members, which is reserved for the library: give it another name'],
    ['an unknown password', { controller: { programs: { 'engine.py': '' }, passwords: { ADMIN: 'admin' } } },
      'engine.controller.passwords: ADMIN refers to \'admin\', and cluster.passwords() has declared none: add the key there'],
    ['an exemption without a linter', { exemptions: [{ reason: 'why not' }] }, 'engine.exemptions[0] names no linter check: set kubeScore or checkov'],
    ['a reserved program name', { controller: { programs: { 'engine.py': '', 'kube_api.py': '' } } },
      'engine.controller.programs has kube_api.py, which every controller has: give it another name'],
    ['a volume for each member', { volumes: [{ name: 'more', path: '/more', volume: Volume.perPod(Size.gibibytes(1), { name: 'more' }) }] },
      'engine.volumes has a Volume.perPod(), and the only claim of a member is at dataPath: use Volume.scratch()'],
    ['the same check for liveness and readiness', { readiness: Probe.http('/'), liveness: Probe.http('/') },
      'readiness and liveness probes are the same (GET / on port 7070), so an outage of a dependency would restart every pod: use a liveness probe that depends on nothing outside the pod'],
    ['an invalid variable', { variables: { A: 'b' } }, 'engine.variables: A must be made by a factory such as Variable.secret(), got \'b\''],
  ])('rejects %s', (_, spec, error) => {
    expect(wrong(spec)).toThrow(new Error(`[shop/events] ${error}`));
  });

  test('rejects an undefined spec', () => {
    const engine = Object.assign(new MemoEngine(), { bind: () => undefined });
    expect(() => aBroker(aChart(), undefined, { engine: untyped(engine) })).toThrow(new Error('[shop/events] the engine\'s bind() must return an object, got undefined: return an EngineSpec'));
  });

  test('errors of the engine contain the path of the cluster', () => {
    expect(() => aBroker(aChart(), (cluster) => untyped(cluster.fail('memo wants more')))).toThrow(new Error('[shop/events] memo wants more'));
  });
});

describe('the input of an engine', () => {
  test('describes the whole cluster', () => {
    let input: any;
    aBroker(aChart(), (cluster) => {
      input = cluster;
      return { clientUri: 'memo://{username}:{password}@{host}:{port}' };
    }, { members: 3, resources: { cpu: '250m', cpuLimit: '1500m', memory: Size.gibibytes(2) }, accounts: [{ name: 'b' }, { name: 'a' }] });
    expect(input).toMatchObject({
      name: 'events', members: 3, durability: Durability.ZERO_LOSS, cpu: 0.25, cpuLimit: 1.5,
      memberNames: ['events-0', 'events-1', 'events-2'],
      memberHosts: ['events-0.events-headless.shop.svc', 'events-1.events-headless.shop.svc', 'events-2.events-headless.shop.svc'],
      headlessService: 'events-headless', headlessHost: 'events-headless.shop.svc',
    });
    expect(input.possibleMemberNames).toHaveLength(7);
    expect(input.accounts.map(({ username }: any) => username)).toEqual(['a', 'b']);
    expect(input.labels).toMatchObject({ 'app.kubernetes.io/name': 'memo', 'app.kubernetes.io/version': '1.2.0', ...input.selector });
  });

  test('system passwords are generated in the cluster, or read from an existing Secret', () => {
    const spec = (cluster: any): Partial<EngineSpec> => ({ variables: { ADMIN: Variable.secret(cluster.passwords(['admin']), 'admin') } });
    const generated = aBroker(aChart(), spec);
    expect(JSON.parse(objectOf(generated, 'ConfigMap', 'events-credentials').data['secrets.json'])).toMatchObject([{ name: 'events-system', passwords: ['admin'] }]);
    const own = aBroker(aChart(), spec, { systemCredentials: Credentials.fromSecret('mine') });
    expect(objectOf(own, 'StatefulSet', 'events').spec.template.spec.containers[0].env).toEqual([{ name: 'ADMIN', valueFrom: { secretKeyRef: { name: 'mine', key: 'admin' } } }]);
    expect(objectsOf(own).filter(({ kind }) => kind === 'Job')).toEqual([]);
  });

  test('the Job that creates Secrets doesn\'t depend on the engine\'s image', () => {
    const [job] = objectsOf(aBroker(aChart(), (cluster) => ({ variables: { A: Variable.secret(cluster.passwords(['a']), 'a') } }))).filter(({ kind }) => kind === 'Job');
    expect(job.spec.template.spec.containers[0]).toMatchObject({ image: 'docker.io/library/python:3.15.3-alpine3.25', command: ['python3', expect.anything(), expect.anything()] });
  });
});

describe('connections of the members', () => {
  test('can be added as for apps', () => {
    const chart = aChart();
    const broker = aBroker(chart);
    broker.connectTo(aWebApp(chart));
    expect(objectOf(chart, 'ConfigMap', 'events-binding-api').data.host).toBe('api.shop.svc');
    expect(objectOf(chart, 'StatefulSet', 'events').spec.template.spec.containers[0].volumeMounts.map(({ mountPath }: any) => mountPath)).toContain('/bindings/api');
  });
});

describe('connections that an engine declares', () => {
  const connections = {
    west: Connection.external({ host: '203.0.113.7', ports: [7070], kind: 'memo', secret: AppSecret.existing('west', ['uri']), entries: { zone: 'a' } }),
  };

  test('are allowed by the network policy without a restart', () => {
    const [before, after] = [aBroker(aChart()), aBroker(aChart(), () => ({ connections }))];
    expect(objectOf(after, 'NetworkPolicy', 'events').spec.egress).toContainEqual({ to: [{ ipBlock: { cidr: '203.0.113.7/32' } }], ports: [{ port: 7070, protocol: 'TCP' }] });
    expect(objectOf(after, 'StatefulSet', 'events')).toEqual(objectOf(before, 'StatefulSet', 'events'));
  });

  test('the controller mounts their Secrets as optional files', () => {
    const controller = { programs: { 'engine.py': 'class Engine: pass\n' } };
    const { volumes, containers: [{ volumeMounts }] } = objectOf(aBroker(aChart(), () => ({ connections, controller })), 'Deployment', 'events-controller').spec.template.spec;
    expect(volumes.find(({ name }: any) => name === 'connection-west').projected.sources)
      .toEqual([{ secret: { name: 'west', items: [{ key: 'uri', path: 'uri' }], optional: true } }]);
    expect(volumeMounts).toContainEqual({ name: 'connection-west', mountPath: '/connections/west', readOnly: true });
  });
});

describe('the engines of the library', () => {
  /** Internal helpers for checks, YAML and parts of a spec. They give an engine no ability that custom engines lack. */
  const HELPERS = [
    'BuiltInEngine', 'Check', 'Files', 'MAX_INT32', 'HELD_SECONDS', 'Parameters', 'Releases', 'STARTS_WITHIN_A_DAY', 'checkMinimum', 'ParameterChecker', 'ValueFormat',
    'checkedInterpreter', 'checkReason', 'entryPoints', 'optionalModules', 'requireInImage', 'clientSupport', 'checkClientStores',
    'checkReservedNames', 'checkServerTls', 'copyOf', 'primaryAndReplicas', 'quote', 'checkUnique', 'secretVariables', 'toYaml',
    'FIRST_COMMAND', 'fewerThan', 'missingMemberAlert', 'outageAlert', 'recently', 'runbook', 'SLOW_DATABASE', 'lockQueueAlert',
  ];
  /** Custom engines can't have the pooler, imports, or a generated certificate beside a declared one. */
  const ONLY_BUILT_IN = ['PostgresFeatures', 'GeneratedCertificate', 'AUTHORITY_FOLDER', 'GENERATED_FOLDER'];
  const exported = readFileSync(join(LIB, 'index.ts'), 'utf8').match(/\b[A-Za-z]\w*\b/g)!;
  const sources = (folder: string): string[] => readdirSync(join(LIB, folder)).filter((file) => file.endsWith('.ts')).map((file) => join(LIB, folder, file));

  test.each([['engines/postgresql'], ['engines/mysql']])('%s uses only the public API', (folder) => {
    const imported = sources(folder).flatMap((file) => [...readFileSync(file, 'utf8').matchAll(/^import (?:type )?\{([^}]*)\} from '\.\./gm)])
      .flatMap(([, list]) => list.split(',').map((name) => name.trim()).filter((name) => name !== ''));
    expect(imported.filter((name) => ![...exported, ...HELPERS, ...ONLY_BUILT_IN].includes(name))).toEqual([]);
  });

  test('are only imported from their folders and the list of engines', () => {
    const folders = readdirSync(LIB).filter((name) => !name.includes('.'));
    const naming = folders.flatMap(sources).filter((file) => /from '([^']*engines|\.)\/(postgresql|mysql)|patroni/i.test(readFileSync(file, 'utf8')));
    expect(naming).toEqual([join(LIB, 'replicated', 'database-engine.ts')]);
  });

  test('define a ReplicatedDatabase only by their spec', () => {
    expect(aDatabase(aChart())).toBeInstanceOf(ReplicatedDatabase);
  });
});
