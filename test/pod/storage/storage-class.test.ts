import { Chart, Size } from 'cdk8s';
import { AzureDiskSku, EbsVolumeType, GcePdType, PatternDefaults, StorageClass, Volume, VolumeAttributesClass } from '../../../lib';
import { aChart, aDatabase, aStatefulApp, objectOf, objectsOf } from '../../given';
import { rejected } from '../../identities';
import { KUBERNETES_MINORS, schemaErrors } from '../../schemas/kubernetes-schema';

const on = (storageClass?: StorageClass) => ({ storage: { size: Size.gibibytes(50), storageClass } });

/** The StorageClasses of an app. */
function classesOf(storageClass?: StorageClass): any[] {
  return objectsOf(aDatabase(aChart(), on(storageClass))).filter(({ kind }) => kind === 'StorageClass');
}

/** The claim template of the members. */
function claimOf(storageClass?: StorageClass): any {
  return objectOf(aDatabase(aChart(), on(storageClass)), 'StatefulSet', 'orders').spec.volumeClaimTemplates[0].spec;
}

describe('StorageClass presets', () => {
  test.each([
    {
      what: 'EBS', storageClass: StorageClass.awsEbs(), name: 'ebs-gp3', provisioner: 'ebs.csi.aws.com',
      parameters: { 'type': 'gp3', 'encrypted': 'true', 'csi.storage.k8s.io/fstype': 'ext4' },
    },
    {
      what: 'fast EBS', storageClass: StorageClass.awsEbs({ volumeType: EbsVolumeType.IO2, iops: 16000, kmsKeyId: 'alias/db' }), name: 'ebs-io2',
      provisioner: 'ebs.csi.aws.com',
      parameters: { 'type': 'io2', 'encrypted': 'true', 'csi.storage.k8s.io/fstype': 'ext4', 'iops': '16000', 'kmsKeyId': 'alias/db' },
    },
    {
      what: 'Google', storageClass: StorageClass.gcePd({ diskType: GcePdType.SSD }), name: 'pd-ssd', provisioner: 'pd.csi.storage.gke.io',
      parameters: { 'type': 'pd-ssd', 'csi.storage.k8s.io/fstype': 'ext4' },
    },
    {
      what: 'Azure', storageClass: StorageClass.azureDisk(), name: 'azure-premium-zrs', provisioner: 'disk.csi.azure.com',
      parameters: { skuName: 'Premium_ZRS', cachingMode: 'None' },
    },
    {
      what: 'Azure in one zone', storageClass: StorageClass.azureDisk({ sku: AzureDiskSku.PREMIUM_LRS, parameters: { enableBursting: 'true' } }),
      name: 'azure-premium-lrs', provisioner: 'disk.csi.azure.com', parameters: { skuName: 'Premium_LRS', cachingMode: 'None', enableBursting: 'true' },
    },
    {
      what: 'Azure with more performance', storageClass: StorageClass.azureDisk({ parameters: { enablePerformancePlus: 'true' } }),
      name: 'azure-premium-zrs', provisioner: 'disk.csi.azure.com', parameters: { skuName: 'Premium_ZRS', cachingMode: 'None', enablePerformancePlus: 'true' },
    },
    {
      what: 'EKS Auto Mode', storageClass: StorageClass.awsEbs({ autoMode: true, parameters: { tagSpecification_1: 'team=shop', volumeInitializationRate: '200' } }),
      name: 'ebs-gp3-auto', provisioner: 'ebs.csi.eks.amazonaws.com',
      parameters: { 'type': 'gp3', 'encrypted': 'true', 'csi.storage.k8s.io/fstype': 'ext4', 'tagSpecification_1': 'team=shop', 'volumeInitializationRate': '200' },
    },
    {
      what: 'Hyperdisk', storageClass: StorageClass.gcePd({ diskType: GcePdType.HYPERDISK_BALANCED, parameters: { 'provisioned-iops-on-create': '6000' } }),
      name: 'hyperdisk-balanced', provisioner: 'pd.csi.storage.gke.io',
      parameters: { 'type': 'hyperdisk-balanced', 'csi.storage.k8s.io/fstype': 'ext4', 'provisioned-iops-on-create': '6000' },
    },
  ])('create a class for $what with WaitForFirstConsumer, expansion and Retain', ({ storageClass, name, provisioner, parameters }) => {
    expect(classesOf(storageClass)).toMatchObject([{
      metadata: { name }, provisioner, parameters, volumeBindingMode: 'WaitForFirstConsumer', allowVolumeExpansion: true, reclaimPolicy: 'Retain',
    }]);
    expect(claimOf(storageClass).storageClassName).toBe(name);
  });

  test('restrict a regional disk to its zones', () => {
    const storageClass = StorageClass.gcePd({ replicaZones: ['europe-west1-b', 'europe-west1-c'] });
    expect(classesOf(storageClass)).toMatchObject([{
      metadata: { name: 'pd-balanced-regional' },
      parameters: { 'replication-type': 'regional-pd' },
      allowedTopologies: [{ matchLabelExpressions: [{ key: 'topology.gke.io/zone', values: ['europe-west1-b', 'europe-west1-c'] }] }],
    }]);
  });

  test('have no namespace', () => {
    expect(classesOf(StorageClass.awsEbs())[0].metadata).not.toHaveProperty('namespace');
  });

  test('support throughput and IOPS for gp3', () => {
    expect(classesOf(StorageClass.awsEbs({ throughput: 2000, iops: 8000 }))[0].parameters).toMatchObject({ throughput: '2000', iops: '8000' });
  });

  test('can have the reclaim policy Delete', () => {
    expect(classesOf(StorageClass.awsEbs({ retain: false }))[0].reclaimPolicy).toBe('Delete');
  });

  test('can differ between the volumes of a pod', () => {
    const volume = (name: string) => Volume.perPod(Size.gibibytes(1), { name, storageClass: StorageClass.awsEbs({ name }) });
    const objects = objectsOf(aStatefulApp(aChart(), { volumes: { '/data': volume('data'), '/log': volume('log') } }));
    expect(objects.filter(({ kind }) => kind === 'StorageClass').map(({ metadata }) => metadata.name)).toEqual(['data', 'log']);
  });

  test('are created once for several databases', () => {
    const shop = aChart();
    PatternDefaults.of(shop).acknowledge('storage-class-shared', 'both charts are applied together');
    aDatabase(shop, on(StorageClass.awsEbs()));
    aDatabase(new Chart(shop.node.root, 'stock', { namespace: 'stock' }), on(StorageClass.awsEbs()), 'stock');
    expect(objectsOf(shop).filter(({ kind }) => kind === 'StorageClass')).toHaveLength(1);
  });
});

describe('changed parameters of a StorageClass preset', () => {
  test.each<[string, StorageClass, StorageClass]>([
    ['ebs-gp3', StorageClass.awsEbs(), StorageClass.awsEbs({ iops: 6000, throughput: 500, kmsKeyId: 'alias/db' })],
    ['ebs-io2', StorageClass.awsEbs({ volumeType: EbsVolumeType.IO2, iops: 16000 }), StorageClass.awsEbs({ volumeType: EbsVolumeType.IO2, iops: 32000 })],
    ['pd-balanced', StorageClass.gcePd(), StorageClass.gcePd({ parameters: { 'provisioned-iops-on-create': '6000' } })],
    ['azure-premium-zrs', StorageClass.azureDisk(), StorageClass.azureDisk({ parameters: { enableBursting: 'true' } })],
  ])('Kubernetes rejects only the class %s, and the database with its claims is updated', (name, before, after) => {
    expect([before.name, after.name]).toEqual([name, name]);
    expect(rejected(objectsOf(aDatabase(aChart(), on(before))), objectsOf(aDatabase(aChart(), on(after))))).toEqual([`StorageClass ${name}: parameters`]);
  });

  test('another type of disks under the previous name changes no claim template', () => {
    expect(claimOf(StorageClass.awsEbs({ name: 'ebs-gp3', volumeType: EbsVolumeType.IO2, iops: 5000 }))).toEqual(claimOf(StorageClass.awsEbs()));
  });

  test.each<[string, (metadata: any) => boolean]>([
    ['Argo CD', ({ annotations }) => annotations?.['argocd.argoproj.io/sync-options']?.startsWith('Force=true,Replace=true')],
    ['Flux', ({ annotations }) => annotations?.['kustomize.toolkit.fluxcd.io/force'] === 'enabled'],
    ['kubectl', ({ labels }) => labels['cdk8s-patterns/replaceable'] === 'true'],
  ])('%s may recreate the class, and no other object', (_, mayRecreate) => {
    const storage = { ...on(StorageClass.awsEbs()).storage, volumeAttributes: VolumeAttributesClass.awsEbs({ iops: 6000 }) };
    expect(objectsOf(aDatabase(aChart(), { storage })).filter(({ metadata }) => mayRecreate(metadata)).map(({ kind }) => kind)).toEqual(['StorageClass']);
  });
});

describe('the deprecated parameter performancePlus of Azure', () => {
  afterEach(() => jest.restoreAllMocks());

  test('is rejected with the name that the driver supports', () => {
    expect(() => classesOf(StorageClass.azureDisk({ parameters: { performancePlus: 'true' } })))
      .toThrow('rejects the parameter \'performancePlus\': write \'enablePerformancePlus\'');
  });
});

describe('existing StorageClasses', () => {
  test('are used by name, and not created', () => {
    expect(claimOf(StorageClass.existing('fast')).storageClassName).toBe('fast');
    expect(classesOf(StorageClass.existing('fast'))).toEqual([]);
  });

  test('need no name for the cluster\'s default', () => {
    for (const storageClass of [undefined, StorageClass.clusterDefault()]) {
      expect(claimOf(storageClass)).not.toHaveProperty('storageClassName');
      expect(classesOf(storageClass)).toEqual([]);
    }
  });
});

describe('VolumeAttributesClass', () => {
  const build = (volumeAttributes?: VolumeAttributesClass) =>
    aDatabase(aChart(), { storage: { size: Size.gibibytes(50), storageClass: StorageClass.awsEbs(), volumeAttributes } });
  const fast = () => VolumeAttributesClass.awsEbs({ iops: 6000, throughput: 500 });
  const classesIn = (objects: any[]) => objects.filter(({ kind }) => kind === 'VolumeAttributesClass');

  test.each(KUBERNETES_MINORS)('is valid for the schema of Kubernetes %s, without a namespace', (minor) => {
    const [made] = classesIn(objectsOf(build(fast())));
    expect(made).toEqual({
      apiVersion: 'storage.k8s.io/v1', kind: 'VolumeAttributesClass',
      metadata: { name: 'ebs-gp3-iops-6000-throughput-500', labels: { 'app.kubernetes.io/managed-by': 'cdk8s' } },
      driverName: 'ebs.csi.aws.com', parameters: { iops: '6000', throughput: '500', type: 'gp3' },
    });
    expect(schemaErrors(made, minor)).toEqual([]);
  });

  test('has a new name for other parameters, which are immutable', () => {
    const names = [fast(), VolumeAttributesClass.awsEbs({ iops: 7000 }), VolumeAttributesClass.awsEbs({ throughput: 500 / 4 })]
      .map((given) => classesIn(objectsOf(build(given)))[0].metadata.name);
    expect(new Set(names).size).toBe(3);
  });

  test('doesn\'t change the StatefulSet and the StorageClass', () => {
    const kept = (objects: any[]) => objects.filter(({ kind }) => kind === 'StatefulSet' || kind === 'StorageClass').map((one) => one.spec ?? one);
    expect(kept(objectsOf(build(fast())))).toEqual(kept(objectsOf(build())));
  });

  test('is applied by the controller, which may patch only these claims', () => {
    const database = build(VolumeAttributesClass.existing('fast'));
    expect(JSON.parse(objectOf(database, 'ConfigMap', 'orders-controller').data['want.json']).volumeAttributes).toBe('fast');
    expect(objectOf(database, 'Role', 'orders-controller').rules).toContainEqual({
      apiGroups: [''], resources: ['persistentvolumeclaims'], resourceNames: ['data-orders-0', 'data-orders-1', 'data-orders-2'], verbs: ['delete', 'patch'],
    });
    expect(classesIn(objectsOf(database))).toEqual([]);
    expect(JSON.stringify(objectOf(build(), 'Role', 'orders-controller').rules)).not.toContain('"delete","patch"');
  });
});
