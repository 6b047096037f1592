// @engines postgresql-18
// @needs power readme postgresql-17
// @mutates 21-power-failure
import { restartApp } from '../../helpers/start-app';
import { startClient } from '../../helpers/clients';
import { waitFor } from '../../helpers/cluster';
import { expectPasses, expectDetected } from '../../helpers/mutation';
import { memberHosts, settled } from '../../helpers/engine';
import { NO_POWER_FAILURE, POWER_CLASS, canFailPower, failAllNodes } from '../../helpers/power-failure';
import { scenarioIf } from '../../helpers/scenario';
import { withOwnApp } from '../../helpers/shared-app';
import { query } from '../../helpers/shop';
import { withoutController } from '../controller';
import { patroni } from '../patroni';

const PER_SECOND = 500;

async function withoutFsync(members: number): Promise<void> {
  await withoutController();
  await startClient(); // the client pod was lost with the power failure
  const { primary } = await settled(members);
  await patroni(primary.metadata.name, 'PATCH', '/config', { postgresql: { parameters: { fsync: 'off' } } });
  await waitFor('fsync to be off on every member', 60, async () =>
    (await Promise.all(memberHosts(members).map((host) => query<{ fsync: string }>(host, 'show fsync')))).every(([row]) => row.fsync === 'off'));
}

withOwnApp();

describe('mutation of scenario 21: power failure of all nodes', () => {
  for (const members of [1, 3]) {
    scenarioIf(canFailPower(), NO_POWER_FAILURE, `detects ${members === 1 ? 'a single server' : `${members} members`} without fsync`, async () => {
      await restartApp({ storageClass: POWER_CLASS, members });
      await expectPasses(`fsync on, ${members} members`, await failAllNodes(members, PER_SECOND));
      await withoutFsync(members);
      await expectDetected(`fsync off, ${members} members`, await failAllNodes(members, PER_SECOND));
    });
  }
});
