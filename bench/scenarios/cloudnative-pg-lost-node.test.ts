// @engines postgresql-17
// @needs cloudnative-pg kubelet
// @set-up real/set-up.ts
import { median } from '../measure';
import { NAMESPACE, kubectl } from '../../test/e2e/helpers/cluster';
import { cordon, uncordon } from '../../test/e2e/helpers/faults';
import { Ledger, expectNoLoss, rowSummary } from '../../test/e2e/helpers/ledger';
import { CAN_LOSE_NODE, loseNodeOf } from '../../test/e2e/helpers/lost-node';
import { print, repeats, scenarioIf } from '../../test/e2e/helpers/scenario';
import { deleteClusters } from '../../test/e2e/operators/cloudnative-pg';
import { prepareNamespaces } from '../../test/e2e/real/set-up';
import { Contender, OURS, THEIRS } from '../../test/e2e/comparison/contenders';
import { POINT, firstWrite } from '../../test/e2e/comparison/measurements';

/** An operator that is lost with the node would be replaced only after five minutes. */
async function moveOperatorFrom(node: string): Promise<void> {
  const operator = ['-n', 'cnpg-system', '-l', 'app.kubernetes.io/name=cloudnative-pg'];
  await cordon(node);
  try {
    await kubectl(['delete', 'pods', ...operator, `--field-selector=spec.nodeName=${node}`]);
    await kubectl(['wait', 'pods', ...operator, '--for=condition=Ready', '--timeout=50s']);
  } finally {
    await uncordon(node);
  }
}

async function pauseOf(database: Contender): Promise<number> {
  const [primary, host] = [await database.healthyPrimary(), `${database.service}.${NAMESPACE}.svc`];
  if (database === THEIRS) await moveOperatorFrom(primary.spec.nodeName);
  const ledger = await Ledger.open({ hosts: [host, host], credentials: database.account, perSecond: 50, notOnNode: primary.spec.nodeName });
  const { service } = await loseNodeOf(primary, ledger);
  await database.healthyPrimary();
  const rows = await ledger.verify();
  await ledger.close();
  print(POINT, `${database.title}: the primary's node is lost: ${service.toFixed(1)} s, ${rowSummary(rows)}`);
  expectNoLoss(rows);
  return service;
}

describe('the same props with both classes', () => {
  afterAll(deleteClusters);

  scenarioIf(...CAN_LOSE_NODE, 'lose no acknowledged row with the primary\'s node', async () => {
    const medians: number[] = [];
    for (const database of [OURS, THEIRS]) {
      await prepareNamespaces();
      await firstWrite(database);
      const seconds: number[] = [];
      for (let run = 0; run < repeats(3); run++) seconds.push(await pauseOf(database));
      medians.push(median(seconds));
    }
    print(POINT, `a lost node pauses ${OURS.title} ${(medians[0] / medians[1]).toFixed(2)} times as long as ${THEIRS.title}`);
  });
});
