// @engines postgresql-18
// @needs apps/real/registry/registry.image main readme postgresql-17
// @set-up real/set-up.ts
import { createHash } from 'crypto';
import { Registry } from '../../../apps/real/registry/registry';
import { Peer } from '../../../lib';
import { NAMESPACE, apply, exec, kubectl, waitFor } from '../helpers/cluster';
import { CLIENT, LOAD_LABELS } from '../helpers/load';
import { expectBlocked, reach } from '../helpers/reachability';
import { print, scenario } from '../helpers/scenario';
import { request } from '../helpers/shop';
import { addressOf, manifests, putSecret, remove, up } from './application';

const UP_SECONDS = 300;
const URL = 'http://registry:5000/v2';
/** The user `e2e` with the password `e2e`. */
const HTPASSWD = 'e2e:$2b$04$YMGjoDEj0AuSPC0z6rMGfu19K4Byg4OXoROk.QkZH3abAPq2Qu5xe';
const LAYER = 'the content of a layer';
const DIGEST = `sha256:${createHash('sha256').update(LAYER).digest('hex')}`;

async function asUser(method: string, url: string, body?: string): Promise<{ status: number; location: string; body: string }> {
  const options = { method, body, headers: { 'authorization': `Basic ${btoa('e2e:e2e')}`, 'content-type': 'application/octet-stream' } };
  return JSON.parse(await exec(CLIENT, ['node', '-e', `fetch(...${JSON.stringify([url, options])}).then(async (r) =>
    console.log(JSON.stringify({ status: r.status, location: r.headers.get('location'), body: await r.text() })))`]));
}

async function serving(): Promise<void> {
  await up(UP_SECONDS, 'registry');
  await waitFor('the registry to require a login', 60, async () => (await request('GET', `${URL}/`)).status === 401);
}

describe('a registry with a volume', () => {
  beforeAll(async () => {
    await putSecret('login', { htpasswd: HTPASSWD });
    await apply(manifests((app) => new Registry(app, 'registry', { namespace: NAMESPACE }).server.networkPolicy.allowFrom(Peer.pods(LOAD_LABELS), [5000]), {}));
    await serving();
  });

  afterAll(() => remove('registry'));

  scenario('completes an upload that a previous pod has begun, which needs the volume and the generated Secret', async () => {
    const { location } = await asUser('PATCH', (await asUser('POST', `${URL}/acme/blobs/uploads/`)).location, LAYER);
    await kubectl(['rollout', 'restart', 'deployment/registry']);
    await serving();
    expect((await asUser('PUT', `${location}&digest=${DIGEST}`)).status).toBe(201);
    expect((await asUser('GET', `${URL}/acme/blobs/${DIGEST}`)).body).toBe(LAYER);
    print(39, 'an upload continues after a restart, and the layer is read back');
  });

  scenario('blocks its debug port for clients', async () => {
    expectBlocked(await reach(CLIENT, { 'debug:5001': `${await addressOf('registry')}:5001` }));
  });
});
