import { Chart } from 'cdk8s';
import { CloudNativePgDatabaseProps, DatabasePrivileges, PatternApp, PatternDefaults } from '../../../lib';
import { aStore } from '../../backup/given';
import { objectsOf } from '../../given';
import { anOperatorDatabase } from './given';

/** Returns the synthesis of a cluster in an app that accepts only these warnings. */
function synthesis(props: Partial<CloudNativePgDatabaseProps>, ...ids: string[]): () => unknown {
  const chart = new Chart(new PatternApp(), 'shop', { namespace: 'shop' });
  anOperatorDatabase(chart, props);
  ids.forEach((id) => PatternDefaults.of(chart).acknowledge(id, 'a test'));
  return () => objectsOf(chart);
}

describe('a cluster of CloudNativePG', () => {
  const backup = { store: aStore() };

  test.each([DatabasePrivileges.READ_ONLY, DatabasePrivileges.READ_WRITE, DatabasePrivileges.REPLICATION])(
    'fails with a user of %s, which could read all password hashes', (privileges) => {
      const props = { databases: [{ name: 'orders', users: [{ name: 'reports', privileges }] }] };

      expect(synthesis(props, 'missing-backup')).toThrow(/users \(reports\).*'password-hashes-readable'/);
      expect(synthesis(props, 'missing-backup', 'password-hashes-readable')).not.toThrow();
    });

  test('fails with backups that an empty cluster would displace', () => {
    expect(synthesis({ backup }, 'unencrypted-backup')).toThrow(/'shop\/orders'.*autoRecover.*'starts-empty'/);
    expect(synthesis({ backup }, 'unencrypted-backup', 'starts-empty')).not.toThrow();
  });

  test('needs no such acknowledgement if it starts by a restore', () => {
    const restored = { backup, restoreFrom: { ...backup, path: 'eu/orders' }, databases: [{ name: 'orders' }] };
    const recovering = { backup: { ...backup, autoRecover: true } };

    expect(synthesis(restored, 'unencrypted-backup')).not.toThrow();
    expect(synthesis(recovering, 'unencrypted-backup', 'auto-recover-needs-backup')).not.toThrow();
  });
});
