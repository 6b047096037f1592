/** The differences of a project from the template. */
export interface Variant {
  /** For constants of `main.ts`: the lines that replace their declaration and its comment. */
  readonly constants?: { readonly [name: string]: string[] };
  /** Other replacements, by their file. */
  readonly edits?: { readonly [file: string]: [old: string | RegExp, next: string][] };
}

/** The variants of one option, by its value. */
interface Variants {
  readonly [choice: string]: Variant;
}

/** A cloud has zones and disks of its own, and gives access to its bucket without keys. */
function cloud(storageClass: string, needs: string, constants: Variant['constants']): Variant {
  return {
    constants: {
      ...constants,
      keys: [],
      scheduling: [
        '// A disk keeps its member in one zone, so each member must start in another zone.',
        'const scheduling = inProduction({ priorityClass: priority?.name, zoneSpread: ZoneSpread.REQUIRED });',
      ],
    },
    edits: {
      'main.ts': [[/backup: \{ store, passphrase.*/, [
        `storageClass: StorageClass.${storageClass}(),`,
        '// Keep a copy of this Secret outside of the cluster: no backup can be restored without its passphrase.',
        `backup: { store, passphrase: AppSecret.existing('backups', ['passphrase']), autoRecover: true } };`,
      ].join('\n  ')]],
      'README.md': [['three nodes', 'nodes in three zones'], ['Traefik and cert-manager', needs], [/ \\\n.*/, '']],
    },
  };
}

const ENFORCED = '// Enable NetworkPolicies in the production cluster, which ignores them by default.';
const IDENTITY = 'for the ServiceAccounts `database`, `database-backup` and `database-drill`, '
  + 'and the same three of `valkey` if it is a queue';

export const PROFILES: Variants = {
  generic: {},
  eks: cloud('awsEbs', `the EBS driver, the AWS Load Balancer Controller, and a Pod Identity ${IDENTITY}`, {
    cluster: [ENFORCED, 'const cluster = ClusterProfile.eks().withFacts({ networkPoliciesEnforced: true });'],
    expose: [
      '// The public host name, which needs a certificate in ACM, and the subnets of the load balancer.',
      `const expose = Expose.ingress({ host: 'starter.example.com', tls: Tls.fromController(),`,
      `  controller: IngressController.awsAlb({ cidrs: ['10.0.0.0/16'] }) });`,
    ],
    store: [
      '// An existing bucket. For IRSA, use Account.aws() with the ARN of the role.',
      `const store = BackupStore.s3({ bucket: 'starter-backups', region: 'eu-west-1', `
      + 'account: Account.eksPodIdentity() });',
    ],
  }),
  gke: cloud('gcePd', `and Workload Identity ${IDENTITY}`, {
    cluster: [ENFORCED, 'const cluster = ClusterProfile.gke().withFacts({ networkPoliciesEnforced: true });'],
    expose: [
      '// The public host name, for which Google manages a certificate.',
      `const expose = Expose.ingress({ host: 'starter.example.com', tls: Tls.fromController() });`,
    ],
    store: [
      '// An existing bucket, and the IAM service account that may use it.',
      `const account = Account.gcp('backups@my-project.iam.gserviceaccount.com');`,
      `const store = BackupStore.gcs({ bucket: 'starter-backups', account });`,
    ],
  }),
  k3s: {
    constants: {
      cluster: ['const cluster = ClusterProfile.k3s();'],
      storage: [
        `// A local volume of k3s shares its node's disk, and can't grow. Only manual steps change storageClass later.`,
        'const storage = { size: Size.gibibytes(10) };',
      ],
    },
    edits: { 'README.md': [[', Traefik and', ' and']] },
  },
};

export const ENGINES: Variants = {
  postgresql: {},
  mysql: {
    constants: {
      engine: [
        `// Clients must use TLS. To verify the server, add tls: inProduction(ServerTls.certManager('internal')).`,
        '// tcpKeepalive frees the locks of a client on a lost node. Set it to false if a policy rejects sysctls.',
        'const engine = DatabaseEngine.mysql({ version: MysqlVersion.V9_7, tcpKeepalive: true });',
      ],
    },
    edits: { 'main.ts': [[`, PGSSLMODE: 'sslmode'`, '']] },
  },
};

export const CACHES: Variants = {
  queue: {},
  cache: {
    constants: {
      valkey: [
        '// Valkey as a cache, which evicts old keys. A job queue needs ValkeyPurpose.DATA, and storage.',
        `const valkey = new KeyValueStore(chart, 'valkey', { resources: data.resources,`,
        '  engine: KeyValueEngine.valkey({ version: ValkeyVersion.V9_1, purpose: ValkeyPurpose.CACHE }) });',
      ],
    },
  },
  none: { constants: { valkey: [] }, edits: { 'main.ts': [[/.*connectTo\(valkey.*\n/, '']] } },
};

/** Classes that a cloud's clusters have, or that its documentation suggests. */
const CLOUD_CLASSES: { readonly [profile: string]: string | undefined } = { eks: 'gp3', gke: 'standard-rwo' };

/** For a team that gets its namespaces from the cluster's administrator. It comes right after the profile. */
export function namespaceOnly(profile: string): Variant {
  const name = CLOUD_CLASSES[profile];
  const existing = `storageClass: StorageClass.existing('${name}')`;
  const storage: [RegExp, string][] = [
    [/storageClass: StorageClass\.\w+\(\)/, `// Ask the cluster's administrator for this name.\n  ${existing}`],
    [/\nfor \(/, `// For drills, with the reclaim policy Delete.\nconst scratchStorage = { ${existing} };\n\nfor (`],
    [/ \{ \.\.\.data, engine \}/, '\n    { ...data, engine, backup: inProduction({ store, scratchStorage }) }'],
    [/ backup: inProduction\(\{ store, schedule/, '\n    backup: inProduction({ store, scratchStorage, schedule'],
  ];
  return {
    constants: {
      labels: [],
      chart: [
        '// An existing namespace, in which you have the ClusterRole admin.',
        'const chart = new Chart(app, \'starter\', { namespace: `starter-${stage}` });',
      ],
      priority: [
        '// With the name of a PriorityClass, pods with data take the place of other pods on a full cluster.',
        'const priorityClass: string | undefined = undefined;',
      ],
    },
    edits: {
      'main.ts': [
        [/import \{ k8s \}.*\n/, ''], [/.*KubeNamespace.*\n/, ''], [': priority?.name', ''], ...name ? storage : [],
      ],
      'README.md': [
        [/kubectl (create|label) namespace .*\n/g, ''],
        ['the Prometheus Operator', 'the Prometheus Operator with your right to create its PodMonitors and rules'],
      ],
    },
  };
}
