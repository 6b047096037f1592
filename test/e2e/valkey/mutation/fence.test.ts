// @engines valkey-9.1
// @mutates 05-partition
import { sleep } from '../../helpers/cluster';
import { settled } from '../../helpers/engine';
import { withFeatures } from '../../helpers/cluster-program';
import { whilePartitioned } from '../../helpers/faults';
import { expectDetected } from '../../helpers/mutation';
import { scenarioIf } from '../../helpers/scenario';
import { withOwnApp } from '../../helpers/shared-app';
import { restartApp } from '../../helpers/start-app';
import { Watchers, doubleCommits } from '../../helpers/watchers';

/** Enough for a failover. */
const PARTITION_SECONDS = 20;

/** Without `min-replicas-to-write`, which is the default of Valkey. */
const withoutFence = ({ data }: any): void => {
  const file = 'config.json';
  if (data?.[file]) data[file] = JSON.stringify({ ...JSON.parse(data[file]), maxLagSeconds: 0 });
};

withOwnApp();

describe('mutation of scenario 05: partition of the primary', () => {
  scenarioIf(...withFeatures('partition'), 'detects a primary without a fence', async () => {
    await restartApp({ change: withoutFence });
    const node = (await settled()).primary.spec.nodeName;
    const watchers = await Watchers.around(node);
    await whilePartitioned(node, () => sleep(PARTITION_SECONDS));
    const seconds = await watchers.seconds();
    await expectDetected('min-replicas-to-write 0', () => expect(doubleCommits(seconds).length).toBe(0));
  });
});
