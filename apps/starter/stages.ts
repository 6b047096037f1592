import { ApiObject, App, Chart, Size } from 'cdk8s';
import {
  AppSecret, BackupStore, ClusterProfile, Expose, IngressController, type MemberStorage, Metrics, PatternApp,
  PatternDefaults, Peer, type ReplicatedWorkloadOptions, ServerTls, Stage, StorageClass, Tls,
} from '../../lib';

// The production cluster, with its ingress controller. Check that it enforces NetworkPolicies.
const cluster = ClusterProfile.of({ ingressController: IngressController.traefik() });

// The StorageClass of production, which only manual steps change later. That of previews must delete its disks.
const storageClass = StorageClass.clusterDefault();
const temporaryClass = StorageClass.clusterDefault();

// An existing bucket. Keep a copy of the Secret outside of the cluster: no backup can be restored without it.
const keys = AppSecret.existing('backups', ['access-key-id', 'secret-access-key', 'passphrase']);
const store = BackupStore.s3({
  bucket: 'starter-backups',
  region: 'eu-central-1',
  credentials: keys,
  // Another provider than Amazon needs `endpoint`, and a store with private addresses also `cidrs`.
});

// Alerts need the Prometheus Operator. The managed Prometheus of GKE or AKS doesn't read them.
const metrics = Metrics.prometheus({
  // The pods of Prometheus and their namespace. No other pod can scrape.
  peer: Peer.pods({ 'app.kubernetes.io/name': 'prometheus' }, 'monitoring'),
  // The labels by which it selects PodMonitors and rules.
  labels: { release: 'prometheus' },
});

// A public host name, with a certificate from this ClusterIssuer of cert-manager.
function publicHost(host: string): Expose {
  return Expose.ingress({ host, tls: Tls.certManager('letsencrypt') });
}

// Three pods of each server, with backups and alerts. Staging passes its own values, in STAGES below.
function production(
  app: App, namespace = 'starter-production', host = 'starter.example.com', priority = 1000,
): StageValues {
  PatternDefaults.of(app).set({
    stage: Stage.PRODUCTION,
    cluster,
    storageClass,
    metrics,
    backup: { store, passphrase: keys, autoRecover: true },
    // The migration and the servers may reach the ports 443 and 6443 of any address, until you name the API server's.
    // apiServer: { cidrs: ['10.0.0.0/24'] },
  });
  const chart = chartIn(app, namespace);

  // On a full cluster, pods with data take the place of other pods.
  const priorityClass = new ApiObject(chart, 'priority', {
    apiVersion: 'scheduling.k8s.io/v1',
    kind: 'PriorityClass',
    metadata: { name: namespace },
    value: priority,
  }).name;

  // If the nodes are in several zones, add `zoneSpread: ZoneSpread.REQUIRED` before the first deploy.
  const scheduling = { priorityClass };

  // Each volume grows before it is full, if its StorageClass allows that.
  const storage = { size: Size.gibibytes(10), expansion: { maxSize: Size.gibibytes(100) } };

  // A backup is taken each night, and a drill restores it each week.
  const backup = { store };

  return {
    chart,
    expose: publicHost(host),
    host,
    // The environment variables of this stage, such as PUBLIC_URL: `https://${host}`.
    env: {},
    data: {
      // A member derives its caches from its memory.
      resources: { memory: Size.gibibytes(2) },
      scheduling,
      storage,
      backup,
    },
    // Connections to PostgreSQL are encrypted. Add this line to refuse each client that doesn't use TLS.
    // tls: ServerTls.generated(),
  };
}

// One small pod of each server, for a laptop.
function development(app: App): StageValues {
  PatternDefaults.of(app).set({ stage: Stage.DEVELOPMENT });
  return {
    chart: chartIn(app, 'starter-development'),
    host: 'localhost',
    env: {},
    data: {
      resources: { cpu: '100m' },
      storage: { size: Size.gibibytes(10) },
    },
  };
}

// The same for a pull request, on the production cluster. The pipeline passes NAMESPACE.
function preview(app: App): StageValues {
  PatternDefaults.of(app).set({ stage: Stage.DEVELOPMENT, cluster });
  const chart = chartIn(app, process.env.NAMESPACE ?? 'starter-preview');

  // The account of ci/previews.yaml creates the namespace, and then gets its rights in it from this binding.
  const ciAccount = { kind: 'ServiceAccount', name: 'ci-preview', namespace: 'starter-ci' };
  new ApiObject(chart, 'ci', {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'RoleBinding',
    metadata: { name: 'ci-preview' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'starter-preview' },
    subjects: [ciAccount],
  });

  const host = process.env.HOST ?? `${chart.namespace}.preview.starter.example.com`;
  return {
    chart,
    expose: publicHost(host),
    host,
    env: {},
    data: {
      resources: { cpu: '100m' },
      storage: { size: Size.gibibytes(10), storageClass: temporaryClass },
    },
  };
}

// The namespace rejects pods that run as root or with other privileges.
function chartIn(app: App, namespace: string): Chart {
  const chart = new Chart(app, 'starter', { namespace });
  const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
  // Argo CD, Flux and Helm must never delete it, because that would delete its data.
  const annotations = {
    'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
    'helm.sh/resource-policy': 'keep',
    'kustomize.toolkit.fluxcd.io/prune': 'disabled',
  };
  new ApiObject(chart, 'namespace', {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name: namespace, labels, annotations },
  });
  return chart;
}

// The values in which the stages differ.
export interface StageValues {
  readonly chart: Chart;
  readonly expose?: Expose;
  readonly host: string;
  readonly env: { readonly [name: string]: string };
  // The props of the database and of Valkey.
  readonly data: Omit<ReplicatedWorkloadOptions, 'engine'> & { readonly storage: MemberStorage };
  readonly tls?: ServerTls;
}

const STAGES = new Map<string, (app: App) => StageValues>(Object.entries({
  development,
  production,
  preview,
  // For staging, add this line, and copy bin/production to bin/staging.
  // staging: (app: App) => production(app, 'starter-staging', 'staging.starter.example.com', 100),
}));

// Writes each stage to its own folder in dist/, or only the one that the variable STAGE names.
export function synthesize(declareApp: (values: StageValues) => void): void {
  const all = [...STAGES.keys()];
  for (const name of process.env.STAGE ? [process.env.STAGE] : all.filter((one) => one !== 'preview')) {
    const valuesOf = STAGES.get(name);
    if (valuesOf === undefined) {
      throw new Error(`STAGE must be one of ${all.join(', ')}, got '${name}'`);
    }
    const app = new PatternApp({ outdir: `${process.env.CDK8S_OUTDIR ?? 'dist'}/${name}` });
    declareApp(valuesOf(app));
    app.synth();
  }
}
