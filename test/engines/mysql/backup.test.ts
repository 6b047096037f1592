import { readdirSync } from 'fs';
import { basename, join } from 'path';
import { AppSecret, BackupStore, RecoveryTarget, ReplicatedDatabaseProps } from '../../../lib';
import { aChart, aDatabase, filesOf, mysql, objectOf, objectsOf } from '../../given';

const credentials = AppSecret.existing('keys', ['access-key-id', 'secret-access-key']);
const store = BackupStore.s3({ bucket: 'backups', region: 'eu-central-1', credentials, cidrs: ['192.0.2.0/24'] });
const restoreFrom = { store, path: 'previous/orders' };
const MODULES = readdirSync(join(__dirname, '../../../lib'), { recursive: true, encoding: 'utf8' }).map((file) => basename(file));

const aMysql = (props: Partial<ReplicatedDatabaseProps>) => aDatabase(aChart(), { engine: mysql(), ...props });
const missingImports = (files: { [name: string]: string }): string[] => [...Object.values(files).join('\n').matchAll(/^(?:from|import) (\w+)/gm)]
  .map(([, name]) => `${name}.py`).filter((file) => MODULES.includes(file) && !(file in files));

describe('backups of MySQL', () => {
  test.each([
    ['neither prop', {}, [], ['actor']],
    ['backup', { backup: { store } }, ['archiver.py', 'backup_restore.py'], ['actor', 'archiver']],
    ['restoreFrom', { restoreFrom }, ['backup_restore.py'], ['actor']],
  ])('with %s, members have only the programs that they need', (_, props, programs, containers) => {
    const database = aMysql(props);
    const files = filesOf(database, 'orders', 'member');
    expect(['archiver.py', 'backup_restore.py', 'drill.py'].filter((file) => file in files)).toEqual(programs);
    expect(missingImports(files)).toEqual([]);
    expect(objectOf(database, 'StatefulSet', 'orders').spec.template.spec.initContainers.map(({ name }: any) => name)).toEqual(containers);
  });

  test('the Jobs have all imported modules, and the drill has no password', () => {
    const database = aMysql({ backup: { store } });
    const job = JSON.stringify(objectOf(database, 'CronJob', 'orders-drill'));
    const programs = Object.assign({}, ...objectsOf(database).filter(({ metadata }) => job.includes(`"${metadata.name}"`)).map(({ data }) => data));
    expect(Object.keys(programs)).toContain('drill.py');
    expect(missingImports(programs)).toEqual([]);
    expect(job).not.toContain('orders-system');
  });

  test.each(['23', '3e11fa47-71ca-11e1-9e33-c80aa9429562:1-23'])('the target %s is rejected', (id) => {
    expect(() => aMysql({ restoreFrom: { ...restoreFrom, target: RecoveryTarget.transaction(id) } }))
      .toThrow(`restoreFrom.target must be one GTID in MySQL, got '${id}': use one such as`);
  });
});
