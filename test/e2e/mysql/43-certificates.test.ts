// @engines mysql-9.7
import { deleteCertificate, doubt, putCertificate } from '../helpers/certificates';
import { NAMESPACE, apply, waitFor } from '../helpers/cluster';
import { engine, memberHosts, memberPods, restore, rolled } from '../helpers/engine';
import { expectNoLoss, rowSummary } from '../helpers/ledger';
import { print, scenario } from '../helpers/scenario';
import { underLoad } from '../helpers/under-load';
import { synth } from './blog-under-test';

const SECRET = `${engine.cluster}-tls`;
const HOSTS = [`${engine.clients.service}.${NAMESPACE}.svc`, `${engine.replicas}.${NAMESPACE}.svc`, ...memberHosts()];
/** Time for the kubelet to update the mounted Secret, and for the sidecar to reload it. */
const SHOWN_SECONDS = 180;

const uids = async (): Promise<string[]> => (await memberPods()).map((pod) => pod.metadata.uid);

/** One client at a time: five that start at once exceed their connection timeout on a busy node. */
async function doubts(authority: string): Promise<(string | undefined)[]> {
  const errors = [];
  for (const host of HOSTS) errors.push(await doubt(host, authority));
  return errors;
}

describe('server certificates from a Secret', () => {
  const ledger = underLoad({
    after: async () => {
      await restore();
      await deleteCertificate(SECRET);
    },
  });
  let authority: string;

  scenario('clients can verify all host names after one rolling update', async () => {
    authority = await putCertificate(SECRET, HOSTS);
    await ledger().steady();
    await ledger().mark('certificates from a Secret');
    const self = await doubts(authority);
    await apply(synth({ tls: SECRET }));
    await rolled();
    await ledger().waitForWrites();
    const gap = await ledger().gap();
    const rows = await ledger().verify();
    print(43, `certificates from a Secret: ${HOSTS.length} names verified, writes paused ${gap.service.toFixed(1)} s through the Service, `
      + `${gap.members.toFixed(1)} s by member names, ${rowSummary(rows)}`);
    expect(self.filter((why) => why === undefined)).toEqual([]);
    expect(await doubts(authority)).toEqual(HOSTS.map(() => undefined));
    expectNoLoss(rows);
    expect(Math.max(gap.service, gap.members)).toBeLessThanOrEqual(engine.pauses.update.budget);
  });

  scenario('renewed certificates are used without a restart', async () => {
    await ledger().steady();
    await ledger().mark('renewed certificates');
    const before = await uids();
    const renewed = await putCertificate(SECRET, HOSTS);
    const began = Date.now();
    await waitFor('the renewed certificate on all host names', SHOWN_SECONDS, async () => (await doubts(renewed)).every((why) => why === undefined));
    const seconds = (Date.now() - began) / 1000;
    const gap = await ledger().gap();
    const rows = await ledger().verify();
    print(43, `renewed certificates: used for all host names after ${seconds.toFixed(0)} s, writes paused ${gap.service.toFixed(1)} s, ${rowSummary(rows)}`);
    expect(await uids()).toEqual(before);
    expect((await doubts(authority)).filter((why) => why === undefined)).toEqual([]);
    expectNoLoss(rows);
    expect(Math.max(gap.service, gap.members)).toBeLessThanOrEqual(engine.pauses.update.expected);
  });
});
