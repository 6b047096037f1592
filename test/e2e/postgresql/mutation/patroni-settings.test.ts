// @engines postgresql-18
// @needs api-server readme postgresql-17
// @mutates 16-replica-partition 18-api-server-outage
import { NO_API_STOP, canStopApiServer } from '../../helpers/api-server';
import { expectPasses, expectDetected } from '../../helpers/mutation';
import { partitionReplica, expectNoPause } from '../../helpers/replica-partition';
import { restore, settled } from '../../helpers/engine';
import { withFeatures } from '../../helpers/cluster-program';
import { scenarioIf } from '../../helpers/scenario';
import { expectNoDisruption, withoutApiServer } from '../../helpers/without-api-server';
import { withoutController } from '../controller';
import { patroni } from '../patroni';

/** Changes Patroni's settings for all members, without the controller, which would revert them. */
async function set(settings: object): Promise<void> {
  const { primary } = await settled();
  await withoutController();
  await patroni(primary.metadata.name, 'PATCH', '/config', settings);
  await settled();
}

describe('mutation of scenarios 16 and 18: Patroni\'s settings', () => {
  afterEach(restore);

  scenarioIf(...withFeatures('partition'), 'detects a primary that waits for all standbys', async () => {
    const one = await partitionReplica('a replica partitioned');
    await expectPasses('one synchronous standby', () => expectNoPause(one));
    await set({ synchronous_node_count: 2 });
    const all = await partitionReplica('a replica partitioned, two synchronous standbys');
    await expectDetected('two synchronous standbys', () => expectNoPause(all));
  });

  scenarioIf(canStopApiServer, NO_API_STOP, 'detects a primary that depends on the API server', async () => {
    const safe = await withoutApiServer('API server down');
    await expectPasses('failsafe_mode on', () => expectNoDisruption(safe));
    await set({ failsafe_mode: false });
    const unsafe = await withoutApiServer('API server down, without failsafe_mode');
    await expectDetected('failsafe_mode off', () => expectNoDisruption(unsafe));
  });
});
