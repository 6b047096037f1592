import { Chart, Size } from 'cdk8s';
import {
  Account, AppSecret, BackupStore, ClaimRetention, CloudNativePgDatabaseProps, EgressByName, EnvFrom, S3StoreProps, ServerTls,
  StorageClass, TlsCertificate,
} from '../../../lib';
import { networkOf, reaches } from '../../../lib/analysis/reachability';
import { CIDRS, aStore } from '../../backup/given';
import { aChart, aLenientChart, aWorker, objectOf, objectsOf, warningsOf } from '../../given';
import { anOperatorDatabase, createdByOperator, postgresqlWith } from './given';

type Props = Partial<CloudNativePgDatabaseProps>;

const ROLE = { credentials: undefined, account: Account.aws('arn:aws:iam::123456789012:role/orders') };
const GCS = BackupStore.gcs({ bucket: 'backups', cidrs: CIDRS, account: Account.gcp('orders@my-project.iam.gserviceaccount.com') });
const AZURE = BackupStore.azure({
  storageAccount: 'acme', container: 'backups', cidrs: CIDRS, account: Account.azure('6f1c4c51-8a2c-4b1e-9f0a-3d5b7c9e1a2b'),
});
const stores = (own?: BackupStore, source?: BackupStore): Props =>
  ({ backup: own && { store: own }, restoreFrom: source && { store: source, path: 'eu/orders' } });
const ofKind = (chart: Chart, wanted: string) => objectsOf(chart).filter(({ kind }) => kind === wanted);

/** With egress by name, so that the token services cause no warning. */
function chartWith(props: Props, chart = aLenientChart()): Chart {
  EgressByName.of(chart).useCilium();
  anOperatorDatabase(chart, props);
  return chart;
}

describe('the Role that the plugin creates', () => {
  /** The Secrets in its `resourceNames`, as its internal/cnpgi/operator/specs/secrets.go collects them. None means all. */
  const namedSecrets = (chart: Chart) => ofKind(chart, 'ObjectStore')
    .flatMap(({ spec: { configuration: { s3Credentials, googleCredentials, azureCredentials } } }) =>
      Object.values<any>({ ...s3Credentials, ...googleCredentials, ...azureCredentials }).flatMap(({ name }) => name ?? []));

  test.each<[string, Props, boolean]>([
    ['keys', stores(aStore()), true],
    ['a role of AWS', stores(aStore(ROLE)), true],
    ['a source with a role of AWS', stores(undefined, aStore(ROLE)), true],
    ['an identity of Google', stores(GCS), false],
    ['a source with an identity of Azure', stores(undefined, AZURE), false],
    ['an identity, and a source with keys', stores(GCS, aStore()), true],
  ])('with %s is limited to named Secrets, or causes a warning', (_, props, isLimited) => {
    const chart = chartWith(props);
    expect(warningsOf(() => expect(namedSecrets(chart).length > 0).toBe(isLimited)))
      .toEqual(isLimited ? [] : [expect.stringContaining('read all Secrets')]);
  });
});

describe('the sidecar', () => {
  /** The region with which Barman calls each store: the first variable of all stores, unless a store with keys names one. */
  function regions(chart: Chart): string[] {
    const specs = ofKind(chart, 'ObjectStore').map(({ spec }) => spec);
    const shared = specs.flatMap((spec) => spec.instanceSidecarConfiguration.env).find(({ name }) => name === 'AWS_DEFAULT_REGION');
    return specs.map(({ configuration: { s3Credentials: { region, inheritFromIAMRole } } }) =>
      region && !inheritFromIAMRole ? atob(objectOf(chart, 'Secret', region.name).data[region.key]) : shared.value);
  }
  const [here, there] = ['eu-central-1', 'us-west-2'];
  const inBoth = (own: Partial<S3StoreProps>, source: Partial<S3StoreProps>) =>
    chartWith(stores(aStore({ ...own, cidrs: undefined }), aStore({ ...source, bucket: 'far', region: there, cidrs: undefined })));

  test.each([['keys', {}, {}], ['a role and keys', ROLE, {}], ['keys and a role', {}, ROLE]])('has both regions with %s', (_, own, source) => {
    expect(regions(inBoth(own, source))).toEqual([here, there]);
  });

  test('with one role for both reaches the host that redirects it', () => {
    const chart = inBoth(ROLE, ROLE);
    const network = networkOf([...createdByOperator('orders'), ...objectsOf(chart)]);
    expect(regions(chart)).toEqual([here, here]);
    expect([here, there].map((region) =>
      reaches(network, network.pods[1], { id: region, hostName: `far.s3.${region}.amazonaws.com` }, { port: 443 }))).toEqual([true, true]);
  });

  test.each([['us-east-1', 'regional'], [here, undefined]])('in %s uses the host that the policy allows', (region, value) => {
    const [{ spec }] = ofKind(chartWith(stores(aStore({ region }))), 'ObjectStore');
    expect(spec.instanceSidecarConfiguration.env.find(({ name }: any) => name === 'AWS_S3_US_EAST_1_REGIONAL_ENDPOINT')?.value).toBe(value);
  });

  test('needs no Secret in the manifests for keys of one region', () => {
    expect(ofKind(chartWith(stores(aStore(), aStore())), 'Secret')).toEqual([]);
  });
});

describe('pruning', () => {
  const external = (name: string, ...keys: string[]) =>
    AppSecret.external(name, { store: 'vault', keys: Object.fromEntries(keys.map((key) => [key, { key: name }])) });
  const kept = (props: Props) => {
    const [chart, credentials] = [aLenientChart(), external('keys', 'access-key-id', 'secret-access-key')];
    // another construct creates the shared ExternalSecret
    aWorker(chart, { envFrom: [EnvFrom.secret(credentials), EnvFrom.secret(external('other', 'key'))] });
    return objectsOf(chartWith({
      ...stores(aStore({ credentials, cidrs: undefined }), aStore(ROLE)), pooler: {}, ...props,
      engine: postgresqlWith({ tls: ServerTls.fromSecret(external('tls', 'tls.crt', 'tls.key', 'ca.crt')) }),
    }, chart)).filter(({ metadata }) => metadata.annotations?.['argocd.argoproj.io/sync-options']?.startsWith('Prune=false,Delete=false'));
  };

  test('leaves all that the Cluster needs', () => {
    expect(kept({}).map(({ kind, metadata }) => `${kind}/${metadata.name}`).sort()).toEqual([
      'CiliumNetworkPolicy/orders', 'CiliumNetworkPolicy/orders-instances-and-jobs', 'Cluster/orders', 'ExternalSecret/keys', 'ExternalSecret/tls',
      'NetworkPolicy/orders', 'NetworkPolicy/orders-instances-and-jobs', 'ObjectStore/orders-backup', 'ObjectStore/orders-source',
      'ScheduledBackup/orders', 'Secret/orders-source-region',
    ]);
  });

  test('leaves the Certificate that renews its Secret', () => {
    const chart = aChart();
    const { secretWithCa } = new TlsCertificate(chart, 'tls', { issuer: 'ca', dnsNames: ['orders-rw'] });
    anOperatorDatabase(chart, { engine: postgresqlWith({ tls: ServerTls.fromSecret(secretWithCa) }) });

    expect(objectOf(chart, 'Certificate', 'tls').metadata.annotations).toMatchObject({ 'helm.sh/resource-policy': 'keep' });
  });

  test.each([
    ['its own', StorageClass.awsEbs({ name: 'fast' }), 'Prune=false,Delete=false,Force=true,Replace=true'],
    ['any other', StorageClass.awsEbs({ name: 'slow' }), 'Force=true,Replace=true,Prune=false,Delete=false'],
  ])('leaves %s StorageClass, also in the chart of another namespace', (_, storageClass, options) => {
    const [chart, size] = [aChart(), Size.gibibytes(1)];
    const other = new Chart(chart.node.root, 'other', { namespace: 'other' });
    StorageClass.awsEbs({ name: 'fast' }).createIn(other);
    anOperatorDatabase(other, { storage: { size, storageClass: StorageClass.awsEbs({ name: 'fast' }), whenDeleted: ClaimRetention.DELETE } });
    anOperatorDatabase(chart, { storage: { size, storageClass } });

    expect(objectOf(other, 'StorageClass', 'fast').metadata.annotations['argocd.argoproj.io/sync-options']).toBe(options);
  });

  test('leaves nothing with whenDeleted DELETE', () => {
    expect(kept({ storage: { size: Size.gibibytes(1), whenDeleted: ClaimRetention.DELETE } })).toEqual([]);
  });
});

describe('autoRecover', () => {
  test('restores the own path, continues its archive, and warns that this needs a backup', () => {
    const chart = chartWith({ backup: { store: aStore(), autoRecover: true } });
    expect(warningsOf(() => objectsOf(chart))).toEqual([expect.stringContaining('only if \'shop/orders\' has a backup')]);
    const { metadata, spec } = objectOf(chart, 'Cluster', 'orders');
    expect(spec.bootstrap).toEqual({ recovery: { source: 'source', database: 'orders', owner: 'orders' } });
    expect(spec.externalClusters[0].plugin).toEqual({ ...spec.plugins[0], isWALArchiver: false });
    expect(metadata.annotations['cnpg.io/skipEmptyWalArchiveCheck']).toBe('enabled');
  });

  test('is the only way to archive to a used path', () => {
    expect(JSON.stringify(objectsOf(chartWith(stores(aStore(), aStore()))))).not.toContain('skipEmptyWalArchiveCheck');
  });
});
