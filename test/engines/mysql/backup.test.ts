import { AppSecret, BackupStore, RecoveryTarget, ReplicatedDatabaseProps } from '../../../lib';
import { aChart, aDatabase, filesOf, mysql, objectOf } from '../../given';

const credentials = AppSecret.existing('keys', ['access-key-id', 'secret-access-key']);
const store = BackupStore.s3({ bucket: 'backups', region: 'eu-central-1', credentials, cidrs: ['192.0.2.0/24'] });
const restoreFrom = { store, path: 'previous/orders' };

const aMysql = (props: Partial<ReplicatedDatabaseProps>) => aDatabase(aChart(), { engine: mysql(), ...props });

describe('backups of MySQL', () => {
  test.each([
    ['neither prop', {}, [], ['actor']],
    ['backup', { backup: { store } }, ['archiver.py', 'backup_restore.py'], ['actor', 'archiver']],
    ['restoreFrom', { restoreFrom }, ['backup_restore.py'], ['actor']],
  ])('with %s, members have only the programs that they need', (_, props, programs, containers) => {
    const database = aMysql(props);
    const files = filesOf(database, 'orders', 'member');
    expect(['archiver.py', 'backup_restore.py', 'drill.py'].filter((file) => `mysql.backup.${file}` in files)).toEqual(programs);
    expect(objectOf(database, 'StatefulSet', 'orders').spec.template.spec.initContainers.map(({ name }: any) => name)).toEqual(containers);
  });

  test('the drill has no password', () => {
    const database = aMysql({ backup: { store } });
    const job = JSON.stringify(objectOf(database, 'CronJob', 'orders-drill'));
    expect(job).not.toContain('orders-system');
  });

  test.each(['23', '3e11fa47-71ca-11e1-9e33-c80aa9429562:1-23'])('the target %s is rejected', (id) => {
    expect(() => aMysql({ restoreFrom: { ...restoreFrom, target: RecoveryTarget.transaction(id) } }))
      .toThrow(`restoreFrom.target must be one GTID in MySQL, got '${id}': use one such as`);
  });
});
