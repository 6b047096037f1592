// The variants of stages.ts.
import type { Variant, Variants } from './variant';

const KEEP_A_COPY = '// An existing bucket. Keep a copy of the Secret outside of the cluster: '
  + 'no backup can be restored without it.';
const IDENTITY = 'for the ServiceAccounts `database`, `database-backup` and `database-drill`, '
  + 'the same three of `valkey` if it is a queue, and `starter-secrets-backup` and `starter-secrets-backups`';
/** The command of the README that gives the Secret the keys of the bucket. */
const WITHOUT_KEYS: [RegExp, string] = [/.* access-key-id .*\n/, ''];
const IN_ZONES: [string, string] = ['three nodes', 'nodes in three zones'];

const ZONES = `
// A disk keeps its member in one zone, so each member must start in another zone.
const scheduling = { priorityClass, zoneSpread: ZoneSpread.REQUIRED };`;

const preset = (profile: string): string => `\nconst cluster = ClusterProfile.${profile}();`;

const classes = (ofProduction: string, temporary = 'clusterDefault()'): string => `
// The StorageClass of production, which only manual steps change later. That of previews must delete its disks.
const storageClass = StorageClass.${ofProduction};
const temporaryClass = StorageClass.${temporary};`;

function aws(profile: string, needs: string): Variant {
  return {
    declarations: {
      cluster: preset(profile),
      storageClass: classes('awsEbs()', `awsEbs({ name: 'ebs-gp3-temporary', retain: false })`),
      store: `
${KEEP_A_COPY}
const keys = AppSecret.existing('backups', ['passphrase']);
const store = BackupStore.s3({
  bucket: 'starter-backups',
  region: 'eu-west-1',
  // For IRSA, use Account.aws() with the ARN of the role.
  account: Account.eksPodIdentity(),
});`,
      publicHost: `
// A public host name, which needs a certificate in ACM.
function publicHost(host: string): Expose {
  // The load balancer connects from these addresses. Keep only the range of your VPC.
  const controller = IngressController.awsAlb({ cidrs: ['10.0.0.0/16', '192.168.0.0/16'] });
  return Expose.ingress({ host, tls: Tls.fromController(), controller });
}`,
      scheduling: ZONES,
    },
    readme: [IN_ZONES, WITHOUT_KEYS, ['Traefik and cert-manager', `${needs}, and a Pod Identity ${IDENTITY}`]],
  };
}

function google(profile: string): Variant {
  return {
    declarations: {
      cluster: preset(profile),
      storageClass: classes('gcePd()'),
      store: `
${KEEP_A_COPY}
const keys = AppSecret.existing('backups', ['passphrase']);
const store = BackupStore.gcs({
  bucket: 'starter-backups',
  // The IAM service account that may use the bucket.
  account: Account.gcp('backups@my-project.iam.gserviceaccount.com'),
});`,
      publicHost: `
// A public host name, for which Google manages a certificate.
function publicHost(host: string): Expose {
  return Expose.ingress({ host, tls: Tls.fromController() });
}`,
      scheduling: ZONES,
    },
    readme: [IN_ZONES, WITHOUT_KEYS, ['Traefik and cert-manager', `and Workload Identity ${IDENTITY}`]],
  };
}

const AKS: Variant = {
  declarations: {
    cluster: `
// Install Traefik in the production cluster.
const cluster = ClusterProfile.aks().withFacts({ ingressController: IngressController.traefik() });`,
    storageClass: classes('azureDisk()'),
    store: `
${KEEP_A_COPY}
// Azure has no S3 API. BackupStore.azure() works only for PostgreSQL, with an account key.
const keys = AppSecret.existing('backups', ['access-key-id', 'secret-access-key', 'passphrase']);
const store = BackupStore.s3({
  endpoint: 'https://s3.example.com',
  bucket: 'starter-backups',
  region: 'us-east-1',
  credentials: keys,
});`,
    scheduling: ZONES,
  },
  readme: [IN_ZONES, ['a bucket', 'a bucket in an S3-compatible store, which Azure itself doesn\'t offer']],
};

const K3S: Variant = {
  declarations: {
    cluster: preset('k3s'),
    storage: `
// A local volume of k3s shares its node's disk, and can't grow.
const storage = { size: Size.gibibytes(10) };`,
  },
  readme: [[', Traefik and', ' and']],
};

export const PROFILES: Variants = {
  'generic': {},
  'eks': aws('eks', 'the EBS driver, the AWS Load Balancer Controller'),
  'eks-auto-mode': aws('eksAutoMode', 'an IngressClass `alb` with the controller `eks.amazonaws.com/alb`'),
  'gke': google('gke'),
  'gke-autopilot': google('gkeAutopilot'),
  'aks': AKS,
  'k3s': K3S,
};

/** Classes that a cloud's clusters have, or that its documentation suggests. */
const CLOUD_CLASSES: { readonly [cloud: string]: string | undefined } = {
  eks: 'gp3', gke: 'standard-rwo', aks: 'managed-csi',
};

/** For a team that gets its namespaces from the cluster's administrator. It comes after the profile. */
export function namespaceOnly(profile: string): Variant {
  const name = CLOUD_CLASSES[profile.split('-')[0]];
  const ofCloud = {
    storageClass: `
// Ask the cluster's administrator for these classes. That of previews and drills must delete its disks.
const storageClass = StorageClass.existing('${name}');
const temporaryClass = StorageClass.existing('${name}');`,
    backup: `
// A backup is taken each night, and a drill restores it each week.
const backup = { store, scratchStorage: { storageClass: temporaryClass } };`,
  };
  return {
    declarations: {
      chartIn: `
// An existing namespace, in which you have the ClusterRole admin.
function chartIn(app: App, namespace: string): Chart {
  return new Chart(app, 'starter', { namespace });
}`,
      priorityClass: `
// With the name of a PriorityClass, pods with data take the place of other pods on a full cluster.
const priorityClass: string | undefined = undefined;`,
      ...name && ofCloud,
    },
    readme: [
      ['the Prometheus Operator', 'the Prometheus Operator with your right to create its PodMonitors and rules'],
    ],
  };
}
