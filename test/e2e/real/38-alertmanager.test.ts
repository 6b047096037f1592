// @engines postgresql-18
// @needs apps/real/alertmanager/alertmanager.image main readme postgresql-17
// @set-up real/set-up.ts
import { Alertmanager } from '../../../apps/real/alertmanager/alertmanager';
import { Peer } from '../../../lib';
import { NAMESPACE, apply, get, waitFor } from '../helpers/cluster';
import { CLIENT, LOAD_LABELS } from '../helpers/load';
import { expectBlocked, reach } from '../helpers/reachability';
import { print, scenario } from '../helpers/scenario';
import { request } from '../helpers/shop';
import { addressOf, identities, manifests, putSecret, remove, replacedWorkloads } from './application';

const UP_SECONDS = 300;
const MEMBERS = [0, 1, 2].map((i) => `http://alertmanager-${i}.alertmanager-headless:9093/api/v2`);

async function rollOut(subject: string): Promise<void> {
  await apply(manifests((app) => new Alertmanager(app, 'alertmanager', { namespace: NAMESPACE, subject }).members.networkPolicy.allowFrom(Peer.pods(LOAD_LABELS), [9093]), {}));
  await waitFor('all members', UP_SECONDS, async () => {
    const { metadata, status } = await get('statefulset/alertmanager');
    const isCurrent = status.observedGeneration === metadata.generation;
    return isCurrent && status.currentRevision === status.updateRevision && status.availableReplicas === MEMBERS.length;
  });
  await onAllMembers('/status', ({ cluster }) => cluster.peers.length === MEMBERS.length);
}

async function onAllMembers(path: string, holds: (body: any) => boolean): Promise<void> {
  for (const member of MEMBERS) {
    await waitFor(`${member}${path}`, 120, async () => holds((await request('GET', `${member}${path}`)).body));
  }
}

describe('Alertmanager with three members', () => {
  beforeAll(async () => {
    await putSecret('mail', { username: 'alerts', password: 'e2e' });
    await rollOut('Alert');
  });

  afterAll(() => remove('alertmanager'));

  scenario('replicates a silence, and keeps it when a changed template replaces all members', async () => {
    const { body: { silenceID } } = await request('POST', `${MEMBERS[0]}/silences`, {
      matchers: [{ name: 'alertname', value: 'Test', isRegex: false }], startsAt: new Date(), endsAt: new Date(Date.now() + 3_600_000), createdBy: 'e2e', comment: 'test',
    });
    const hasSilence = () => onAllMembers(`/silence/${silenceID}`, ({ status }) => status.state === 'active');
    await hasSilence();
    const before = await identities('alertmanager');
    await rollOut('Firing');
    expect(replacedWorkloads(before, await identities('alertmanager'))).toEqual(['alertmanager']);
    await hasSilence();
    print(38, 'a silence is on 3 of 3 members, before and after a rolling update');
  });

  scenario('blocks gossip from clients', async () => {
    expectBlocked(await reach(CLIENT, { 'gossip:9094': `${await addressOf('alertmanager')}:9094` }));
  });
});
