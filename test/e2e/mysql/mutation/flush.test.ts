// @engines mysql-9.7
// @needs power
// @mutates 21-power-failure
import { restartApp } from '../../helpers/start-app';
import { expectPasses, expectDetected } from '../../helpers/mutation';
import { NO_POWER_FAILURE, POWER_CLASS, canFailPower, failAllNodes } from '../../helpers/power-failure';
import { scenarioIf } from '../../helpers/scenario';
import { withOwnApp } from '../../helpers/shared-app';

/** Flushes the logs once per second or less. */
const withoutFlush = (object: any): void => {
  if (object.kind !== 'ConfigMap' || !object.data?.['my.cnf']) return;
  object.data['my.cnf'] = object.data['my.cnf'].replace('sync_binlog=1', 'sync_binlog=0')
    .replace('innodb_flush_log_at_trx_commit=1', 'innodb_flush_log_at_trx_commit=0');
};

withOwnApp();

describe('mutation of scenario 21: power failure of all nodes', () => {
  scenarioIf(canFailPower(), NO_POWER_FAILURE, 'detects members that acknowledge writes before they are flushed', async () => {
    await restartApp({ storageClass: POWER_CLASS });
    await expectPasses('logs flushed at each commit', await failAllNodes());
    await restartApp({ storageClass: POWER_CLASS, change: withoutFlush });
    await expectDetected('logs flushed once per second', await failAllNodes());
  });
});
