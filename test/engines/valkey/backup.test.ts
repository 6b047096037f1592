import { Size } from 'cdk8s';
import {
  AppSecret, KeyValueStore, KeyValueStoreProps, RecoveryTarget, ServerTls, ValkeyEngineProps,
} from '../../../lib';
import { aStore } from '../../backup/given';
import { aChart, aKeyValueStore, objectOf, objectsOf, valkey } from '../../given';

const store = aStore();
const aValkey = (props: Partial<KeyValueStoreProps>, engine: Partial<ValkeyEngineProps> = {}) =>
  aKeyValueStore(aChart(), { engine: valkey(engine), ...props });
const memberPod = (jobs: KeyValueStore) => objectOf(jobs, 'StatefulSet', 'jobs').spec.template.spec;
const jobPod = (jobs: KeyValueStore, task: string) =>
  objectOf(jobs, 'CronJob', `jobs-${task}`).spec.jobTemplate.spec.template.spec;
const paths = (container: any): string[] => container.volumeMounts.map(({ mountPath }: any) => mountPath);

describe('backups of Valkey', () => {
  test.each([[{}, false], [{ backup: { store } }, true], [{ restoreFrom: { store, path: 'old' } }, true]])(
    'give the agent its programs and the store only if they are used (%#)', (props, isUsed) => {
      const jobs = aValkey(props);
      const agent = memberPod(jobs).initContainers.find(({ name }: any) => name === 'agent');
      expect([paths(agent).includes('/etc/backup'), objectsOf(jobs).some(({ data }) => data?.['valkey.backup.restore.py'])])
        .toEqual([isUsed, isUsed]);
    });

  test('are tested on a server with the image, memory and databases of the members', () => {
    const jobs = aValkey({ backup: { store }, resources: { memory: Size.gibibytes(2) } },
      { parameters: { databases: '64' } });
    const [server] = jobPod(jobs, 'drill').initContainers;
    expect(server)
      .toMatchObject({ image: memberPod(jobs).containers[0].image, resources: { limits: { memory: '2Gi' } } });
    expect([server.command.slice(-2), paths(server)])
      .toEqual([['--databases', '64'], expect.arrayContaining(['/scratch'])]);
  });

  test('get the CA of the members, and not their key', () => {
    const tls = ServerTls.fromSecret(AppSecret.existing('jobs-tls', ['tls.crt', 'tls.key', 'ca.crt']));
    const { volumes } = jobPod(aValkey({ backup: { store } }, { tls }), 'backup');
    expect(volumes.flatMap(({ secret }: any) => secret ?? []))
      .toMatchObject([{ secretName: 'jobs-tls', items: [{ key: 'ca.crt' }] }]);
  });

  test('can\'t be restored to a transaction', () => {
    expect(() => aValkey({ restoreFrom: { store, path: 'old', target: RecoveryTarget.transaction('1') } }))
      .toThrow('restoreFrom.target');
  });
});
