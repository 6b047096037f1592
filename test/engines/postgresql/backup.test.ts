import { parse } from 'yaml';
import { AppSecret, BackupStore, RecoveryTarget, ReplicatedDatabaseProps } from '../../../lib';
import { aChart, aDatabase, filesOf, objectOf, postgresql } from '../../given';

type Props = Partial<ReplicatedDatabaseProps>;

const credentials = AppSecret.existing('keys', ['access-key-id', 'secret-access-key']);
const store = BackupStore.s3({ bucket: 'backups', region: 'eu-central-1', credentials, cidrs: ['192.0.2.0/24'] });
const source = { store, path: 'old/orders' };

const files = (props: Props) => filesOf(aDatabase(aChart(), props), 'orders', 'patroni');
const template = (props: Props) => objectOf(aDatabase(aChart(), props), 'StatefulSet', 'orders').spec.template;

describe('backups of PostgreSQL', () => {
  test('add their programs only when they are used', () => {
    expect([{}, { backup: { store } }].map((props) => 'restore.py' in files(props))).toEqual([false, true]);
  });

  test('give members no restore_command, for which a failover would wait', () => {
    const config = files({ backup: { store }, restoreFrom: source })['patroni.yml'];
    expect(config).not.toContain('restore_command');
    expect(parse(config)).toMatchObject({ bootstrap: { method: 'restore' }, postgresql: { parameters: { archive_mode: 'always' } } });
  });

  test('let a program decide the bootstrap, with the options of initdb, and leave other clusters to Patroni', () => {
    const [plain, backedUp] = [{}, { backup: { store } }].map(files);
    expect(parse(plain['patroni.yml']).bootstrap).not.toHaveProperty('method');
    expect(parse(backedUp['patroni.yml']).bootstrap.method).toBe('restore');
    expect(JSON.parse(backedUp['parameters.json']).initdb).toContain('--data-checksums');
  });

  test('restart no member for autoRecover', () => {
    expect(template({ backup: { store, autoRecover: true } })).toEqual(template({ backup: { store } }));
  });

  test('restart no member for a promotion or another path', () => {
    expect(template({ backup: { store }, restoreFrom: { ...source, standby: true } })).toEqual(template({ backup: { store, path: 'new' }, restoreFrom: source }));
  });

  test('reject a bucket with a dot in a host name', () => {
    const bucket = { bucket: 'acme.backups', region: 'eu-central-1', credentials, cidrs: ['192.0.2.0/24'] };
    const withStyle = (pathStyle?: boolean) => () => files({ backup: { store: BackupStore.s3({ ...bucket, pathStyle }) } });
    expect(withStyle()).not.toThrow();
    expect(withStyle(false)).toThrow('pgBackRest refuses the bucket \'acme.backups\'');
  });

  test.each<[string, Props]>([
    ['archive_command is set by backup', { backup: { store }, engine: postgresql({ archive_command: 'true' }) }],
    ['must be a transaction ID of PostgreSQL', { restoreFrom: { ...source, target: RecoveryTarget.transaction('0x10') } }],
    ['must have 1 to 63 bytes', { restoreFrom: { ...source, target: RecoveryTarget.restorePoint('x'.repeat(64)) } }],
  ])('report: %s', (message, props) => {
    expect(() => files(props)).toThrow(message);
  });
});
