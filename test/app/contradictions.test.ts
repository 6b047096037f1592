import { ApiObject, Chart, Size } from 'cdk8s';
import {
  Capability, Connection, DnsPolicy, Expose, FileSource, GatewayController, Health, Peer,
  PersistentFolder, PoolMode, StatelessWebAppProps, Volume,
} from '../../lib';
import {
  HOME, aChart, aLenientChart, aDatabase, aKeyValueStore, aMigration, aOneOffJob, aWebApp, aWorker, objectOf, objectsOf, warningsOf,
} from '../given';

type Props = Partial<StatelessWebAppProps>;

/** The ids of the warnings of a chart. */
function idsOf(build: (chart: Chart) => unknown, chart = aLenientChart()): string[] {
  build(chart);
  return warningsOf(() => objectsOf(chart)).map((line) => /acknowledge\('([\w-]+)'/.exec(line)![1]);
}

const [DEAD, SUSPICIOUS] = ['dead-address', 'suspicious-address'];
const GIBIBYTE = Size.gibibytes(1);
const host = 'shop.example.com';
const security = { asBuilt: 'the official image' };
const tika = (chart: Chart, props: Props = {}) => aWebApp(chart, { port: 9998, ...props }, 'tika');

describe('an address in the settings of an app', () => {
  test.each<[Props, string[]]>([
    [{ env: { TIKA_URL: 'http://tika:9998' } }, [DEAD]],
    [{ env: { URLS: 'http://tika/a,https://tika.shop.svc/b' } }, [DEAD]],
    [{ env: { TIKA_HOST: 'tika', TIKA_PORT: '9998' } }, [DEAD]],
    [{ env: { tika__host: 'tika.shop.svc.cluster.local', tika__port: '9998' } }, [DEAD]],
    [{ args: ['--tika=http://tika:9998/'] }, [DEAD]],
    [{ init: [{ name: 'wait', command: ['sh', '-c', 'curl http://tika:9998'] }] }, [DEAD]],
    [{ env: { BACKENDS: 'tika:9998' } }, [SUSPICIOUS]],
    [{ files: { '/etc/a.conf': FileSource.text('proxy_pass http://tika:9998;') } }, [SUSPICIOUS]],
    [{ env: { SELF_URL: 'http://api:8080' } }, [SUSPICIOUS]],
    [{ env: { REDIS_URL: 'redis://redis:6379' } }, [SUSPICIOUS]],
    [{ files: { '/etc/a.conf': FileSource.text('# http://tika:9998\nproxy_pass http://upstream;') } }, []],
    [{ env: { A: 'http://tika', B: 'tika:80', C: 'https://tika.example.com:9998', D: 's3://tika', E: 'http://localhost:1', MQ_VHOST: 'a' } }, ['blocked-address']],
  ])('has the warnings of its kind: %j', (props, ids) => {
    expect(idsOf((chart) => aWebApp(chart, props).connectTo(tika(chart)))).toEqual(ids);
  });

  test('is right after the change that the warning names', () => {
    const env = { TIKA_URL: 'http://tika:9998' };
    const chart = aLenientChart();
    aWorker(chart, { env }).connectTo(tika(chart));

    expect(warningsOf(() => objectsOf(chart))[0]).toContain('which has only 80: use tika:80, or give a web app service: { port: 9998 }');
    expect(idsOf((other) => aWorker(other, { env }).connectTo(tika(other, { service: { port: 9998 } })))).toEqual([]);
  });

  test('needs a connection in a command too', () => {
    expect(idsOf((chart) => [tika(chart), aWorker(chart, { args: ['http://tika'] })])).toEqual([SUSPICIOUS]);
  });

  test('names a Service, and not the construct of a database', () => {
    expect(idsOf((chart) => aWorker(chart, { env: { DB_HOST: 'orders' } }).connectTo(aDatabase(chart)))).toEqual([SUSPICIOUS]);
  });

  test('may belong to pods of another chart', () => {
    const redis = Connection.redis({ host: 'redis', pods: Peer.pods({ app: 'redis' }) });

    expect(idsOf((chart) => aWorker(chart, { env: { REDIS_HOST: 'redis' } }).connectTo(redis))).toEqual([]);
  });

  test.each([[undefined, [DEAD]], ['None', []]])('of a handwritten Service with the clusterIP %s has the warnings %j', (clusterIP, ids) => {
    expect(idsOf((chart) => [
      new ApiObject(chart, 'own', { apiVersion: 'v1', kind: 'Service', metadata: { name: 'own' }, spec: { clusterIP, ports: [{ port: 80 }] } }),
      aWorker(chart, { env: { URL: 'http://own:81' } }),
    ])).toEqual(ids);
  });
});

describe('props that contradict each other', () => {
  const route = { host, gateway: 'main', controller: GatewayController.envoyGateway() };
  const script = (text: string) => ({ '/start': FileSource.text(text, { executable: true }) });

  test.each<[string, Props, Props]>([
    ['route-on-all-listeners', { expose: Expose.gateway(route) }, { expose: Expose.gateway({ ...route, listener: 'https' }) }],
    ['windows-line-endings', { command: ['/start'], files: script('#!/usr/bin/python3\r\n') }, { command: ['python3', '/start'] }],
    ['windows-line-endings', { command: ['/start'], files: script('\ufeff#!/bin/sh\n') }, { files: script('#!/bin/sh\n') }],
    ['windows-line-endings', { files: { '/docker-entrypoint.d/a.sh': FileSource.text('a\r\n') } }, { files: { '/a.ini': FileSource.text('a\r\n') } }],
    ['windows-line-endings', { env: { MODE: 'fast\r' } }, { env: { SEPARATOR: '\r' } }],
    ['default-memory-limit', { command: ['java', '-jar', 'a.jar'] }, { resources: { memory: Size.mebibytes(256) } }],
    ['default-memory-limit', { resources: { memory: GIBIBYTE }, sidecars: [{ name: 'cron' }] }, { sidecars: [], init: [{ name: 'migrate' }] }],
    ['image-needs-settings', { image: 'caddy:2', health: Health.tcp() }, { security: { capabilities: [Capability.NET_BIND_SERVICE] } }],
    ['image-needs-settings', { image: 'phpmyadmin:5', health: Health.tcp() }, { security }],
  ])('cause %s until they are corrected: %#', (id, props, correction) => {
    expect(idsOf((chart) => aWebApp(chart, props))).toEqual([id]);
    expect(idsOf((chart) => aWebApp(chart, { ...props, ...correction }))).toEqual([]);
  });

  test('are found in different constructs', () => {
    expect(idsOf((chart) => [aOneOffJob(chart), aWebApp(chart, { resources: { memory: GIBIBYTE } })])).toEqual(['default-memory-limit']);
  });

  test('fail the synthesis by default', () => {
    const synth = (props: Props) => () => {
      const chart = aChart();
      aWebApp(chart, props).connectTo(tika(chart));
      objectsOf(chart);
    };

    expect(synth({ expose: Expose.gateway(route) })).toThrow('route-on-all-listeners');
    expect(synth({ env: { URL: 'http://tika:9998' } })).toThrow('URL names port 9998');
  });
});

describe('the VOLUME of a well-known image', () => {
  test.each([['wordpress:6', '/var/www/html/wp-content'], ['ghost:6', '/var/lib/ghost/content']])('needs a claim: %s', (image, path) => {
    const withVolume = (chart: Chart, volume: Volume) => aWebApp(chart, { image, security, health: Health.tcp(), volumes: { [path]: volume } });

    expect(idsOf((chart) => withVolume(chart, Volume.scratch(GIBIBYTE)))).toEqual(['image-volume-not-persistent']);
    expect(idsOf((chart) => withVolume(chart, Volume.claim(new PersistentFolder(chart, 'data', { size: GIBIBYTE, shared: true }))))).toEqual([]);
  });
});

describe('a connection that its client can\'t use', () => {
  test.each([
    [{ ndots: 2 }, ['service-name-not-resolved']], [{ policy: DnsPolicy.DEFAULT }, ['service-name-not-resolved']], [{ ndots: 3 }, []],
  ])('has with %j the warnings %j', (dns, ids) => {
    expect(idsOf((chart) => aWorker(chart, { dns }).connectTo(tika(chart)))).toEqual(ids);
  });

  test.each<[string, { [name: string]: string }, string[]]>([
    ['app', { PASS: 'password' }, ['password-without-username']],
    ['app', { PASS: 'password', NAME: 'username' }, []],
    ['default', { PASS: 'password' }, []],
  ])('has for the account %s and %j the warnings %j', (name, env, ids) => {
    expect(idsOf((chart) => aWorker(chart).connectTo(aKeyValueStore(chart, { accounts: [{ name }] }), { env }))).toEqual(ids);
  });

  test('is found in variables', () => {
    expect(idsOf((chart) => {
      const { endpoint } = aKeyValueStore(chart);
      aWorker(chart, { variables: { PASS: endpoint.variable('password') } }).connectTo(endpoint);
    })).toEqual(['password-without-username']);
  });

  test.each([[PoolMode.TRANSACTION, ['migration-through-pooler']], [PoolMode.SESSION, []]])('has for a migration and %s the warnings %j', (poolMode, ids) => {
    expect(idsOf((chart) => aMigration(chart, { before: [aWebApp(chart)] })
      .connectTo(aDatabase(chart, { pooler: { poolMode } }).pooled('orders')))).toEqual(ids);
  });
});

describe('another container with the image of an app', () => {
  test('has its memory limit as an init container', () => {
    const app = aWebApp(aChart(), { resources: { memory: GIBIBYTE }, init: [{ name: 'same' }, { name: 'other', image: 'ghcr.io/acme/other:1' }] });
    const { initContainers } = objectOf(app, 'Deployment', 'api').spec.template.spec;

    expect(initContainers.map(({ resources }: any) => resources.limits.memory)).toEqual(['1Gi', '64Mi']);
  });

  test('has its home, temporary folder and user name in a OneOffJob, and no digest of its connections', () => {
    const chart = aChart();
    aOneOffJob(chart).connectTo(tika(chart));
    const { metadata, spec } = objectsOf(chart).find(({ kind }) => kind === 'Job').spec.template;

    expect(spec.containers[0].env).toEqual(expect.arrayContaining([HOME, { name: 'TMP', value: '/dev/shm' }]));
    expect(Object.keys(metadata.annotations).filter((key) => key.startsWith('cdk8s-patterns/'))).toEqual(['cdk8s-patterns/passwd']);
  });
});
