// @engines nats-2.15
// @needs power
// @mutates 21-power-failure
import { restartApp } from '../../helpers/start-app';
import { expectPasses, expectDetected } from '../../helpers/mutation';
import { NO_POWER_FAILURE, POWER_CLASS, canFailPower, failAllNodes } from '../../helpers/power-failure';
import { scenarioIf } from '../../helpers/scenario';
import { withOwnApp } from '../../helpers/shared-app';

/** Syncs every two minutes, which is the default of NATS. */
const withoutSync = (object: any): void => {
  if (object.kind !== 'ConfigMap' || !object.data?.['nats.conf']) return;
  object.data['nats.conf'] = object.data['nats.conf'].replace('sync_interval: always', 'sync_interval: "2m"');
};

withOwnApp();

describe('mutation of scenario 21: power failure of all nodes', () => {
  scenarioIf(canFailPower(), NO_POWER_FAILURE, 'detects members that acknowledge messages before they are synced', async () => {
    await restartApp({ storageClass: POWER_CLASS });
    await expectPasses('sync_interval: always', await failAllNodes());
    await restartApp({ storageClass: POWER_CLASS, change: withoutSync });
    await expectDetected('sync_interval: 2m', await failAllNodes());
  });
});
