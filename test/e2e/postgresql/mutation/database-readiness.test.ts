// @engines postgresql-18
// @needs readme postgresql-17
// @mutates postgresql/23-lagging-replica
import { UNREADY } from '../../helpers/time-budgets';
import { waitFor } from '../../helpers/cluster';
import { expectPasses, expectDetected } from '../../helpers/mutation';
import { restore, rolled, settled } from '../../helpers/engine';
import { scenario } from '../../helpers/scenario';
import { readyEndpoints } from '../../helpers/endpoints';
import { applyShop } from '../../helpers/shop';
import { signalReplay, writeWal } from '../superuser';

/** 1.5 times the allowed lag of a replica. */
const BEHIND_MEBIBYTES = 96;

const withoutReadiness = (object: any): void => {
  if (object.kind !== 'StatefulSet') return;
  for (const container of object.spec.template.spec.containers) container.readinessProbe.httpGet.path = '/liveness';
};

/** Makes one replica fall behind; returns the check of scenario 23 that it is removed from the Service for reads. */
async function lateReplica(): Promise<() => void> {
  const { primary: { metadata: { name: primary } }, members } = await settled();
  const late = members.find((member) => member !== primary)!;
  await signalReplay(late, 'STOP');
  try {
    await writeWal(primary, BEHIND_MEBIBYTES);
    const left = await waitFor(`${late} to leave the Service`, UNREADY.budget, async () => !(await readyEndpoints('orders-replicas')).includes(late)).catch(() => false);
    return () => expect({ [`${late} left the Service`]: left }).toEqual({ [`${late} left the Service`]: true });
  } finally {
    await signalReplay(late, 'CONT');
  }
}

describe('mutation of scenario 23: lagging replica', () => {
  afterAll(restore);

  scenario('detects a readiness probe that ignores the lag', async () => {
    await expectPasses('readiness probe of the members', await lateReplica());
    await applyShop({ change: withoutReadiness });
    await rolled();
    await expectDetected('readiness probe uses /liveness', await lateReplica());
  });
});
