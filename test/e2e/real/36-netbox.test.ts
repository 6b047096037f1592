// @engines postgresql-18
// @needs main readme postgresql-17
// @set-up real/set-up.ts
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Netbox } from '../../../apps/real/netbox/netbox';
import { Peer } from '../../../lib';
import { NAMESPACE, OUTSIDE, apply, exec, get, isReady, kubectl, list, waitFor } from '../helpers/cluster';
import { clusterHas } from '../helpers/cluster-program';
import { Endpoints, allOpen, expectBlocked, reach, serviceIp } from '../helpers/reachability';
import { LOAD_LABELS, CLIENT, IDLE, startPod, stopPod } from '../helpers/load';
import { asSuperuser } from '../postgresql/superuser';
import { print, scenario } from '../helpers/scenario';
import { addressOf, replacedWorkloads, identities, manifests, priorityClass, up } from './application';

const UNRELATED = 'e2e-unrelated';
const OTHER_NAMESPACE = 'e2e-other-namespace';
/** Time for hundreds of migrations on a busy machine. */
const MIGRATED_SECONDS = 1500;
const DONE_SECONDS = 300;
const TOKEN = '0123456789abcdef0123456789abcdef01234567';
const PYTHON = ['/opt/netbox/venv/bin/python', '/opt/netbox/netbox/manage.py'];
const WORKLOADS = ['netbox', 'worker', 'queue', 'database'];

/** The image of the sidecar is invented, and the default StorageClass may share a volume only on one node. */
const runnable = (json: string): string => JSON.stringify(JSON.parse(json), (key, value) => {
  if (key === 'accessModes') return ['ReadWriteOnce'];
  if (key === 'topologySpreadConstraints' || key === 'podAntiAffinity') return undefined;
  return ['initContainers', 'containers'].includes(key) ? value.filter(({ name }: any) => name !== 'logs') : value;
});

const applyNetbox = (settings?: string): Promise<string> => apply(runnable(manifests((app) => {
  const { server } = new Netbox(app, 'netbox', { namespace: NAMESPACE, settings });
  server.networkPolicy.allowFrom(Peer.pods(LOAD_LABELS), [8080]);
}, { netbox: 1, worker: 1 })));

/** Sends a request with an API token and the app's host name. */
async function request(method: string, path: string, body?: object): Promise<{ status: number; body: any }> {
  const options = { method, headers: { 'host': 'netbox.example.com', 'authorization': `Token ${TOKEN}`, 'content-type': 'application/json' }, timeout: 60_000 };
  const script = `const request = require('node:http').request('http://netbox${path}', ${JSON.stringify(options)}, (response) => {
    let text = ''; response.on('data', (chunk) => { text += chunk; }); response.on('end', () => console.log(JSON.stringify({ status: response.statusCode, text }))); });
  request.end(${body === undefined ? '' : JSON.stringify(JSON.stringify(body))});`;
  const { status, text } = JSON.parse(await exec(CLIENT, ['node', '-e', script]));
  try {
    return { status, body: JSON.parse(text) };
  } catch {
    return { status, body: text };
  }
}

const podOf = async (instance: string): Promise<string> => (await list('pods', `app.kubernetes.io/instance=${instance}`)).find(isReady)!.metadata.name;
const rows = async (sql: string): Promise<any[][]> => asSuperuser('database-0', sql, 'netbox');
const since = (from: number): string => `${((Date.now() - from) / 1000).toFixed(0)} s`;

/** Runs a line of Python in the server's container. */
const inServer = async (line: string): Promise<string> => exec(await podOf('netbox'), [...PYTHON, 'shell', '-c', line], { container: 'netbox', seconds: DONE_SECONDS });

// NetBox has no stand-in
const withPublicImage = clusterHas('stand-ins') ? describe.skip : describe;

withPublicImage('the public image of NetBox with a worker, a nightly job, a database, a queue and a shared volume', () => {
  beforeAll(async () => {
    await apply(JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'mail' }, stringData: { username: 'netbox', password: 'of the mail server' } }));
    await priorityClass('tools');
    await applyNetbox();
    const seconds = await up(MIGRATED_SECONDS, 'netbox', 'worker');
    const [{ n }] = (await rows('select count(*) from django_migrations')).map(([count]) => ({ n: count }));
    print(36, `up after ${seconds.toFixed(0)} s, ${n} migrations first`);
    await inServer(`from users.models import User, Token; Token.objects.create(user=User.objects.create_superuser('admin', 'admin@example.com', 'admin'), key='${TOKEN}')`);
    await startPod(UNRELATED, IDLE);
    await startPod(OTHER_NAMESPACE, IDLE, { namespace: OUTSIDE, labels: LOAD_LABELS });
  });

  afterAll(async () => {
    await stopPod(UNRELATED);
    await stopPod(OTHER_NAMESPACE, OUTSIDE);
    await kubectl(['delete', 'priorityclass', 'tools']);
  });

  scenario('runs the post-rollout migration after all pods have the new version', async () => {
    const job = await waitFor('the migration after the rollout', MIGRATED_SECONDS, async () =>
      (await list('jobs', 'app.kubernetes.io/instance=tidy')).find(({ status }) => status.succeeded === 1));
    const [pod] = await list('pods', `job-name=${job.metadata.name}`);
    const began = Date.parse(pod.status.containerStatuses.find(({ name }: any) => name === 'tidy').state.terminated.startedAt);
    const pods = [...await list('pods', 'app.kubernetes.io/instance=netbox'), ...await list('pods', 'app.kubernetes.io/instance=worker')];
    const ready = Math.max(...pods.map(({ status }) => Date.parse(status.conditions.find(({ type }: any) => type === 'Ready').lastTransitionTime)));
    print(36, `the post-rollout migration started ${((began - ready) / 1000).toFixed(0)} s after the last pod was ready`);
    expect(began).toBeGreaterThanOrEqual(ready);
  });

  scenario('stores API requests in the database', async () => {
    const response = await request('POST', '/api/dcim/sites/', { name: 'Hamburg', slug: 'hamburg' });
    expect(response).toMatchObject({ status: 201, body: { slug: 'hamburg' } });
    expect(await rows('select name from dcim_site')).toEqual([['Hamburg']]);
    print(36, 'a site that was created through the API is in the database');
  });

  scenario('runs queued tasks in its worker', async () => {
    const started = Date.now();
    const { body: { id } } = await request('POST', '/api/core/data-sources/', { name: 'own', type: 'local', source_url: '/etc/netbox/config' });
    expect((await request('POST', `/api/core/data-sources/${id}/sync/`)).status).toBe(200);
    const files = await waitFor('the worker', DONE_SECONDS, async () => {
      const { body: { status, file_count: count } } = await request('GET', `/api/core/data-sources/${id}/`);
      return status.value === 'completed' && count;
    });
    print(36, `the worker imported a folder ${since(started)} after the task was queued: ${files} files in the database`);
    expect(await rows('select path from core_datafile order by path')).toContainEqual(['extra.py']);
  });

  scenario('runs its nightly job, which connects to the database and the queue', async () => {
    await rows(`insert into django_session (session_key, session_data, expire_date) values ('of-yesterday', '', now() - interval '1 day') returning 1`);
    await kubectl(['create', 'job', 'e2e-housekeeping', '--from=cronjob/housekeeping']);
    const started = Date.now();
    await waitFor('the nightly job', DONE_SECONDS, async () => (await get('job/e2e-housekeeping')).status.succeeded === 1);
    print(36, `the nightly job is complete after ${since(started)}`);
    expect(await rows(`select count(*) from django_session where session_key = 'of-yesterday'`)).toEqual([[0]]);
  });

  scenario('blocks unrelated pods on all ports', async () => {
    const [server, queue, database] = await Promise.all(['netbox', 'queue', 'database'].map(addressOf));
    const open: Endpoints = { 'netbox:80': `${await serviceIp('netbox')}:80`, 'the server:8080': `${server}:8080` };
    const closed: Endpoints = { 'its metrics:9090': `${server}:9090`, 'queue:6379': `${queue}:6379`, 'database:5432': `${database}:5432`, 'Patroni:8008': `${database}:8008` };
    expect(await reach(CLIENT, open)).toEqual(allOpen(open));
    expectBlocked(await reach(CLIENT, closed));
    expectBlocked(await reach(UNRELATED, { ...open, ...closed }));
    expectBlocked(await reach(OTHER_NAMESPACE, { ...open, ...closed }, OUTSIDE));
    print(36, `clients: ${Object.keys(open).length} endpoints reachable, ${Object.keys(closed).length} blocked; unrelated pods: ${Object.keys({ ...open, ...closed }).length} tried, 0 reachable`);
  });

  scenario('replaces only the pods that use a changed file', async () => {
    const settings = join(mkdtempSync(join(tmpdir(), 'netbox-')), 'extra.py');
    writeFileSync(settings, 'LOGIN_REQUIRED = True\nCHANGELOG_RETENTION = 30\n');
    const before = await identities(...WORKLOADS);
    await applyNetbox(settings);
    const seconds = await up(MIGRATED_SECONDS, 'netbox', 'worker');
    const changed = replacedWorkloads(before, await identities(...WORKLOADS));
    print(36, `changed settings file: ${changed.join(', ')} replaced after ${seconds.toFixed(0)} s`);
    expect(changed).toEqual(['netbox', 'worker']);
    expect(await inServer('from django.conf import settings; from netbox.config import get_config; print(get_config().CHANGELOG_RETENTION)')).toContain('30');
    expect(await rows('select name from dcim_site')).toEqual([['Hamburg']]);
  });
});
