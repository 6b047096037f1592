import { readFileSync, writeFileSync } from 'fs';
import { join } from 'path';
import { App } from 'cdk8s';
import * as fc from 'fast-check';
import { Pipeline } from '../../../apps/pipeline/pipeline';
import { Picture } from '../../../lib';
import { DiagramOptions, diagramOf, toMermaid, toSvg } from '../../../lib/analysis/diagram';
import { topologyOf } from '../../../lib/analysis/topology';
import { aChart, aDatabase, aWebApp, objectsOf, withTestData } from '../../given';
import { anOperatorDatabase } from '../../replicated/cloudnative-pg/given';
import { runs } from '../../sweep';
import { aClaim, aService, aStore, aWorkload, anObject, mounting, run } from './given';

function arrowsOf(objects: any[], options?: DiagramOptions): string[] {
  const { boxes, arrows } = diagramOf(topologyOf(objects), options);
  return arrows.map(({ from, to, label, style }) => `${[from, to].map((end) => boxes.find(({ id }) => id === end)!.title).join(' > ')} ${label} ${style}`);
}

const server = [aWorkload('db'), aService('db')];
const client = (value: string, name = 'X', id = 'web') => aWorkload(id, { container: { env: [{ name, value }] } });
const policy = (ingress: object[]) => anObject('NetworkPolicy', 'p', { podSelector: { matchLabels: { app: 'db' } }, ingress }, 'networking.k8s.io/v1');
const INFERRED = ['web > db 8080 inferred'];

describe('a connection', () => {
  test.each([
    ['X', 'db:80'], ['DB_HOST', 'db'], ['X', 'http://db/x'], ['X', 'pg://user:secret@db/x'], ['X', 'a:1,db.default:80'], ['X', '{"host": "db"}'],
    ['X', 'db-0.db.default.svc.cluster.local'], ['X', 'psql -h db'],
  ])('is inferred from %s=%s', (name, value) => {
    expect(arrowsOf([...server, client(value, name)])).toEqual(INFERRED);
  });

  test.each([
    ['DB_USER', 'db'], ['X', 'db:17'], ['URL', 'db://db:80@elsewhere/db'], ['HOST', 'db.example.com'], ['HOST', 'db.other.svc'], ['HOST', 'my-db'],
    ['X', '\n# http://db'],
  ])('isn\'t inferred from %s=%j', (name, value) => {
    expect(arrowsOf([...server, client(value, name)])).toEqual([]);
  });

  test('is inferred only from the keys of a Secret that the client reads, which stay secret', () => {
    const secret = { ...anObject('Secret', 's'), data: { url: Buffer.from('pg://u:hunter2@db').toString('base64'), other: '' } };
    const reading = (key: string) => [...server, secret, aWorkload('web', { container: { env: [{ valueFrom: { secretKeyRef: { name: 's', key } } }] } })];
    expect([arrowsOf(reading('url')), arrowsOf(reading('other'))]).toEqual([INFERRED, []]);
    expect(JSON.stringify(diagramOf(topologyOf(reading('url'))))).not.toContain('hunter2');
  });

  test.each<[string, object[], string[]]>([
    ['the client', [{ from: [{ podSelector: { matchLabels: { app: 'web' } } }] }], ['web > db 8080 declared']],
    ['the whole namespace', [{ from: [{ podSelector: {} }] }], INFERRED],
    ['nothing', [], ['web > db 8080 blocked blocked']],
  ])('follows a policy that allows %s', (_, ingress, arrows) => {
    expect(arrowsOf([...server, client('db:80'), aWorkload('other'), policy(ingress)])).toEqual(arrows);
  });

  test.each([
    anObject('Ingress', 'in', { rules: [{ http: { paths: [{ backend: { service: { name: 'db', port: { name: 'web' } } } }] } }] }),
    anObject('HTTPRoute', 'in', { rules: [{ backendRefs: [{ name: 'db', port: 80 }] }] }),
    aService('in', { type: 'LoadBalancer', selector: { app: 'db', role: 'primary' } }),
  ])('enters by a $kind', (entry) => {
    expect(arrowsOf([...server, entry])).toEqual(['in > db 8080 declared']);
  });

  test('leaves by an ExternalName', () => {
    expect(arrowsOf([client('db:5432'), anObject('Service', 'db', { externalName: 'db.example.com' })])).toEqual(['web > db.example.com 5432 inferred']);
  });

  test.each([['Patroni', aDatabase], ['CloudNativePG', anOperatorDatabase]])('to %s is shown without the platform, unless all is set', (_, database) => {
    const chart = aChart();
    aWebApp(chart).connectTo(database(chart));
    expect(arrowsOf(objectsOf(chart))).toEqual(['api > orders 5432 declared']);
    expect(arrowsOf(objectsOf(chart), { all: true }).join()).toContain('53/UDP');
  });
});

describe('a picture', () => {
  const many = Array.from({ length: 50 }, (_, i) => [client(`w${2 * i + 1}:80 w${2 * i + 2}:80 w${i % 9 ? i : 49}:80`, 'X', `w${i}`), aService(`w${i}`)]).flat();

  test('of 50 workloads has no overlapping boxes, and doesn\'t depend on the order of the objects', () => {
    const [svg, reversed] = [many, [...many].reverse()].map((objects) => toSvg(diagramOf(topologyOf(objects))));
    const boxes = [...svg.matchAll(/"app" transform="translate\((\d+),(\d+)\)">\n<rect width="(\d+)" height="(\d+)"/g)].map((match) => match.slice(1).map(Number));
    const overlapping = boxes.map(([x, y, w, h]) => boxes.filter(([a, b, c, d]) => x < a + c && a < x + w && y < b + d && b < y + h).length);
    expect(overlapping).toEqual(Array(50).fill(1));
    expect(reversed).toBe(svg);
  });

  test('has a frame around each namespace, and another around its boxes without arrows', async () => {
    const namespaces = ['a', 'b', 'c', 'd'];
    await fc.assert(fc.property(fc.array(fc.tuple(fc.constantFrom(...namespaces), fc.nat(30)), { minLength: 12, maxLength: 20 }), (workloads) => {
      const diagram = diagramOf(topologyOf(workloads.flatMap(([namespace, server], i) =>
        [client(`w${server}.${workloads[server]?.[0]}:80`, 'X', `w${i}`), aService(`w${i}`)].map((one) => ({ ...one, metadata: { ...one.metadata, namespace } })))));
      const shapes = [...toSvg(diagram).matchAll(/class="(\w+)" transform="translate\((\d+),(\d+)\)">\n<rect width="([\d.]+)" height="([\d.]+)".*\n.*>(.*)<\/text>/g)]
        .map(([, type, ...rest]) => ({ type, title: rest.pop(), area: rest.map(Number) }));
      for (const { id, title, namespace } of diagram.boxes) {
        const [x, y, w, h] = shapes.find((shape) => shape.title === title)!.area;
        const isAlone = diagram.arrows.length > 0 && !diagram.arrows.some(({ from, to }) => [from, to].includes(id));
        expect(shapes.filter(({ area: [a, b, c, d] }) => x < a + c && a < x + w && y < b + d && b < y + h).map((shape) => shape.title))
          .toEqual([`namespace ${namespace}`, ...isAlone ? ['no known connections'] : [], title]);
      }
    }), { seed: 1, numRuns: runs(30) });
  });

  test('has one line for equal losses, and the legend for single pods without data', () => {
    const { boxes, legend } = diagramOf(topologyOf([aStore('x', 1), aWorkload('b'), aWorkload('c', { replicas: 2 })]));
    expect(boxes.map(({ lines }) => lines.filter(({ verdict }) => verdict).map(({ text }) => text)))
      .toEqual([['node/zone lost: down'], [], ['node/zone lost: survives if spread']]);
    expect(legend).toContain('A workload with 1 pod is down when its node or zone is lost.');
  });

  test('can be limited to a workload and its neighbours', () => {
    expect(diagramOf(topologyOf(many), { only: ['default/w3'] }).boxes.map(({ title }) => title)).toEqual(['w1', 'w3', 'w7', 'w8']);
  });

  test('shows a shared claim once', () => {
    expect(arrowsOf([aClaim('c'), ...['a', 'b'].map((name) => aWorkload(name, { pod: mounting('c') }))])).toEqual(['a > c mounts mount', 'b > c mounts mount']);
  });

  test('keeps any name a text', async () => {
    const unit = fc.constantFrom('<script>', '"]', '&', '`', '\n', '\0', '\uffff', '\ud800', '%%{', '$$', 'fa:fa-car', '#1;', '|', 'a', '__proto__');
    await fc.assert(fc.property(fc.string({ unit, minLength: 1 }), (name) => {
      const diagram = diagramOf(topologyOf([client(name, name, name), aWorkload('b', { pod: mounting(name) })], {}, name));
      expect(toSvg(diagram).replace(/<\/?(svg|title|g|rect|path|text)( [\w-]+="[^"<&]*")*>|&#\d+;|\n/g, '')).not.toMatch(/[<&\p{Cc}\p{Cs}\uffff]/u);
      expect(toMermaid(diagram).replace(/^%%.*|"([A-Za-z\d ,./()-]|: |#\d+;|<\/?br?>)*"/g, '')).not.toMatch(/["<`%$]|proto/);
    }), { seed: 1, numRuns: 40 });
  });

  test('has no formulas and icons, which Mermaid finds after it has decoded a label', () => {
    const mermaid = toMermaid(diagramOf(topologyOf([aWorkload('$$x$$ fa:fa-car \\n')])));
    expect(mermaid.replace(/#(\d+);/g, (_, code) => String.fromCodePoint(code))).not.toMatch(/\$\$|:fa-|\\n/);
  });

  test('of a chart equals that of its manifests, and is in the docs', async () => {
    const chart = new Pipeline(withTestData(new App()), 'pipeline');
    const [picture, file] = [Picture.of(chart), join(__dirname, '../../../docs/reference/picture.svg')];
    if (process.argv.includes('-u')) {
      writeFileSync(file, picture.toSvg());
    }
    expect(picture.toSvg()).toBe(readFileSync(file, 'utf8'));
    expect((await run('picture', objectsOf(chart), '--format=markdown')).stdout).toBe(`\`\`\`mermaid\n${picture.toMermaid()}\`\`\``);
  });

  test('rejects wrong inputs', async () => {
    expect(() => Picture.of({} as any)).toThrow('needs a construct');
    expect(() => Picture.of(aWebApp(aChart()), 0)).toThrow('zones');
    expect(() => Picture.of(aChart())).toThrow('there are no workloads');
    expect(await run('picture', server, '--only=x')).toMatchObject({ code: 2, stderr: 'error: the picture has no \'x\': give a namespace, a name, or namespace/name' });
  });
});
