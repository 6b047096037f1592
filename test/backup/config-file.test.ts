import { RecoveryTarget } from '../../lib';
import { objectOf } from '../given';
import { aCluster, aStore } from './given';

const store = aStore();
const configOf = (cluster: any) => JSON.parse(objectOf(cluster, 'ConfigMap', 'orders-backup-config').data['config.json']);

describe('the programs read from config.json', () => {
  test('whether a cluster recovers from its own path', () => {
    expect([true, false].map((autoRecover) => configOf(aCluster({ backup: { store, autoRecover } })).backup.autoRecover))
      .toEqual([true, undefined]);
  });

  test('the backup from which a restore starts', () => {
    const restoreFrom = { store, path: 'old', backup: 'first', target: RecoveryTarget.transaction('7') };

    expect(configOf(aCluster({ restoreFrom })).restoreFrom).toMatchObject({ backup: 'first', target: '7' });
  });

  test('where the CA of a ConfigMap is mounted', () => {
    const cluster = aCluster({ backup: { store: aStore({ caConfigMap: 'bundle' }) } });
    const { volumes } = objectOf(cluster, 'StatefulSet', 'orders').spec.template.spec;

    expect(configOf(cluster).backup.location.caFile).toBe('/etc/backup/store/ca.crt');
    expect(volumes.find(({ name }: any) => name === 'backup').projected.sources)
      .toContainEqual({ configMap: { name: 'bundle', items: [{ key: 'ca.crt', path: 'store/ca.crt' }], optional: true } });
  });
});
