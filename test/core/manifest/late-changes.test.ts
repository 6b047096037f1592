import { ApiObject, App, Chart, JsonPatch } from 'cdk8s';
import { ClusterDns, Connection, Peer, StatelessWebAppProps } from '../../../lib';
import { FIRST_DATABASE } from '../../../lib/analysis/objects';
import { objectOf, objectsOf } from '../../declared';
import { VERIFYING, HOME, aChart, aDatabase, aWebApp } from '../../given';

describe('objects that were rendered before a later change', () => {
  test.each<[string, (app: ReturnType<typeof aWebApp>) => unknown]>([
    ['the object', (app) => app.deployment.toJson()],
    ['the policy', (app) => app.networkPolicy.resource.toJson()],
    ['the chart', (app) => objectsOf(app)],
    ['the file', (app) => App.of(app).synthYaml()],
  ])('include connections that were added after rendering %s', (_, render) => {
    const built = (early: boolean) => {
      const chart = aChart();
      const [app, orders] = [aWebApp(chart), aDatabase(chart)];
      if (early) {
        render(app);
      }
      app.connectTo(orders, { env: { PGHOST: 'host' } });
      app.connectTo(Connection.external({ host: '192.0.2.7', ports: [443] }));
      return objectsOf(chart);
    };
    expect(built(true)).toEqual(built(false));
  });
});

describe('props that are mutated after the constructor', () => {
  test('don\'t change the output', () => {
    const props = { env: { MODE: 'a' }, command: ['run'] };
    const app = aWebApp(aChart(), props);
    props.env.MODE = '\ud800';
    props.command.push('\0');
    expect(objectOf(app, 'Deployment', 'api').spec.template.spec.containers[0]).toMatchObject({ command: ['run'], env: [{ name: 'MODE', value: 'a' }, HOME] });
  });

  test('are read once from a getter', () => {
    const replicas = jest.fn().mockReturnValueOnce(3).mockReturnValue(-1);
    const props = Object.defineProperty({} as Partial<StatelessWebAppProps>, 'replicas', { enumerable: true, get: replicas });
    expect(objectOf(aWebApp(aChart(), { ...props }), 'Deployment', 'api').spec.replicas).toBe(3);
  });
});

describe('output independent of the order of calls', () => {
  const podOf = (build: (app: ReturnType<typeof aWebApp>, chart: ReturnType<typeof aChart>) => void, props: Partial<StatelessWebAppProps> = {}) => {
    const chart = aChart();
    build(aWebApp(chart, props), chart);
    return JSON.stringify(objectOf(chart, 'Deployment', 'api').spec.template);
  };

  test('has the same pod template for any order of connections', () => {
    const connect = (...names: string[]) => podOf((app, chart) => names.forEach((name) => app.connectTo(aDatabase(chart, {}, name), { env: { [`${name.toUpperCase()}_HOST`]: 'host' } })));
    expect(connect('stock', 'orders')).toBe(connect('orders', 'stock'));
  });

  test('sorts variables, after those that they refer to', () => {
    const pods = [{ A: '$(Z)/a', Z: 'z', M: '$$(A)' }, { M: '$$(A)', Z: 'z', A: '$(Z)/a' }].map((env) => podOf(() => undefined, { env }));
    expect(pods[0]).toBe(pods[1]);
    expect(JSON.parse(pods[0]).spec.containers[0].env.map(({ name }: any) => name)).toEqual(['Z', 'A', 'M', 'HOME']);
  });

  test('has variables of a binding before the app\'s variables that refer to them', () => {
    const env = JSON.parse(podOf((app, chart) => app.connectTo(aDatabase(chart), { env: { PGHOST: 'host', PGPORT: 'port' } }), { env: { ADDRESS: '$(PGHOST):$(PGPORT)' } })).spec.containers[0].env;
    expect(env.map(({ name }: any) => name)).toEqual([...VERIFYING, 'PGHOST', 'PGPORT', 'ADDRESS', 'SERVICE_BINDING_ROOT', 'HOME']);
  });

  test('sorts long chains of references quickly', () => {
    const names = Array.from({ length: 40 }, (_, i) => `V${i + 10}`);
    const env = Object.fromEntries(names.map((name, i) => [name, names.slice(i + 1).map((other) => `$(${other})`).join('')]));
    expect(JSON.parse(podOf(() => undefined, { env })).spec.containers[0].env.map(({ name }: any) => name)).toEqual([...names].reverse().concat('HOME'));
  });

  test.each<[string, (chart: Chart, order: <T>(list: T[]) => T[]) => void]>([
    ['databases', (chart, order) => aDatabase(chart, { databases: order([{ name: 'orders' }, { name: 'stock' }]) })],
    ['ports', (chart, order) => aWebApp(chart).networkPolicy.allowFrom(Peer.pods({ app: 'a' }), order([8080, 9090]))],
    ['blocks of addresses', (chart, order) => aWebApp(chart).networkPolicy.allowTo(Peer.cidrs(order(['203.0.113.0/24', '198.51.100.0/24'])), [443])],
    ['ports outside', (chart, order) => aWebApp(chart).connectTo(Connection.external({ host: '192.0.2.7', ports: order([443, 8443]) }))],
    ['resolvers', (chart, order) => {
      aWebApp(chart);
      order(['203.0.113.6/32', '203.0.113.5/32']).forEach((block) => ClusterDns.of(chart).addResolver(Peer.cidrs([block])));
    }],
  ])('is the same for any order of %s', (_, build) => {
    const [given, reversed] = [<T>(list: T[]) => list, <T>(list: T[]) => [...list].reverse()].map((order) => {
      const chart = aChart();
      build(chart, order);
      // `shell` opens the first declared database, and no pod reads this annotation
      return JSON.stringify(objectsOf(chart), (key, value) => key === FIRST_DATABASE ? undefined : value, 1);
    });
    expect(reversed).toEqual(given);
  });

  test('has each network policy rule once', () => {
    const { networkPolicy } = aWebApp(aChart());
    networkPolicy.allowFrom(Peer.pods({ app: 'a' }), [8080, 9090]);
    const once = networkPolicy.resource.toJson();
    networkPolicy.allowFrom(Peer.pods({ app: 'a' }), [9090, 8080, 9090]);
    expect(networkPolicy.resource.toJson()).toEqual(once);
  });

  test('doesn\'t change the pod template with partOf', () => {
    expect(podOf(() => undefined, { metadata: { partOf: 'site' } })).toBe(podOf(() => undefined));
  });
});

describe('binding of a cluster with several databases', () => {
  const folderOf = (names: string[]) => {
    const chart = aChart();
    const app = aWebApp(chart);
    app.connectTo(aDatabase(chart, { databases: names.map((name) => ({ name })) }).database('orders'));
    return objectOf(chart, 'Deployment', 'api').spec.template.spec.containers[0].volumeMounts.map(({ mountPath }: any) => mountPath);
  };

  test.each([[['orders', 'stock']], [['stock', 'orders']]])('keeps the path of the first database with %j', (names) => {
    expect(folderOf(names)).toEqual(expect.arrayContaining(folderOf(['orders'])));
    expect(folderOf(names)).toContain('/bindings/orders');
  });
});

describe('patches of the Job that generates passwords', () => {
  const jobOf = (...patches: JsonPatch[]) => {
    const database = aDatabase(aChart());
    ApiObject.of(database.node.findChild('Credentials')).addJsonPatch(...patches);
    return objectsOf(database).find(({ kind }) => kind === 'Job').metadata.name;
  };

  test('change its name with its pod template', () => {
    const patch = () => JsonPatch.add('/spec/template/spec/priorityClassName', 'low');
    expect(jobOf(patch())).not.toBe(jobOf());
    expect(jobOf(patch())).toBe(jobOf(patch()));
    expect(jobOf(patch())).toMatch(/^orders-credentials-[0-9a-f]{10}$/);
  });

  test('can set its name', () => {
    expect(jobOf(JsonPatch.replace('/metadata/name', 'mine'))).toBe('mine');
  });
});

describe('change of a database owner', () => {
  const declared = (owner: string) => aDatabase(aChart(), { databases: [{ name: 'orders', owner }] });

  test('updates the user name in the generated Secret', () => {
    const database = declared('bob');
    const [wanted] = JSON.parse(objectOf(database, 'ConfigMap', 'orders-credentials').data['secrets.json']).slice(-1);
    expect(wanted).toMatchObject({ name: 'orders-db-orders', strings: { username: 'bob' } });
    const rights = objectOf(database, 'Role', 'orders-credentials').rules.filter(({ resourceNames }: any) => resourceNames?.includes('orders-db-orders'));
    expect(rights.flatMap(({ verbs }: any) => verbs).sort()).toEqual(['create', 'get', 'patch']);
    const jobOf = (owner: string) => objectsOf(declared(owner)).find(({ kind }) => kind === 'Job').metadata.name;
    expect(jobOf('bob')).not.toBe(jobOf('alice'));
  });

  test('doesn\'t change the members', () => {
    const members = (owner: string) => objectOf(declared(owner), 'StatefulSet', 'orders').spec;
    expect(members('bob')).toEqual(members('alice'));
  });
});
