import { Size } from 'cdk8s';
import { Account, AppSecret, BackupStore, MessageBroker } from '../../lib';
import { podTemplateOf, selects } from '../../lib/analysis/objects';
import { aChart, aDatabase, aKeyValueStore, mysql, objectsOf, rabbitmq } from '../given';
import { CIDRS, aStore } from './given';

const ROLE = 'arn:aws:iam::123456789012:role/backups';
const EMAIL = 'backups@my-project.iam.gserviceaccount.com';
const s3 = (account: Account) => aStore({ credentials: undefined, account });
const gcs = (props: object) => BackupStore.gcs({ bucket: 'backups', cidrs: CIDRS, ...props });
const ENGINES = Object.entries({
  MySQL: (props: object) => aDatabase(aChart(), { engine: mysql(), ...props }),
  Valkey: (props: object) => aKeyValueStore(aChart(), props),
  RabbitMQ: (props: object) =>
    new MessageBroker(aChart(), 'events', { engine: rabbitmq(), storage: { size: Size.gibibytes(10) }, ...props }),
});

afterEach(() => jest.restoreAllMocks());

describe.each(ENGINES)('the backups of %s', (product, create) => {
  test.each([
    ['IRSA', s3(Account.aws(ROLE)), [ROLE], '0.0.0.0/0'],
    ['EKS Pod Identity', s3(Account.eksPodIdentity()), [], '169.254.170.23/32'],
    ['Workload Identity', gcs({ account: Account.gcp(EMAIL) }), [EMAIL], '169.254.169.254/32'],
  ])('give %s and its token service to each pod that uses the store', (_, store, annotations, cidr) => {
    const warn = jest.spyOn(console, 'warn').mockImplementation();
    const objects = objectsOf(create({ backup: { store } }));
    const ofKind = (wanted: string) => objects.filter(({ kind }) => kind === wanted);
    const pods = objects.map(podTemplateOf)
      .filter((pod) => pod?.spec.volumes?.some(({ name }: any) => name === 'backup'));
    expect(pods).toHaveLength(4);
    for (const { metadata: { labels }, spec: { serviceAccountName } } of pods) {
      const account = ofKind('ServiceAccount').find(({ metadata }) => metadata.name === serviceAccountName)!;
      expect(Object.values(account.metadata.annotations ?? {})).toEqual(expect.arrayContaining(annotations));
      expect(JSON.stringify(ofKind('NetworkPolicy').filter(({ spec }) => selects(spec.podSelector, labels))))
        .toContain(`"cidr":"${cidr}"`);
    }
    expect(warn.mock.calls.filter(([message]) => !message.includes('sts.'))).toEqual([]);
  });

  test.each(['backup', 'restoreFrom'])('name the ways that work for Azure and a key of Google in %s', (prop) => {
    const credentials = AppSecret.existing('keys', ['account-key', 'key.json']);
    const azure = BackupStore.azure({ storageAccount: 'acme', container: 'backups', cidrs: CIDRS, credentials });
    expect(() => create({ [prop]: { store: azure, path: 'a' } }))
      .toThrow(`${prop}.store is BackupStore.azure(), which ${product} doesn't support: use BackupStore.s3() with`);
    expect(() => create({ [prop]: { store: gcs({ credentials }), path: 'a' } }))
      .toThrow(`${product} can't use a key.json: give account: Account.gcp() instead`);
  });
});
