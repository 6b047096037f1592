// The topics of the API reference, in their order: the chapters of API.md, and the API pages of the site.

/**
 * - `main`: the types that open the topic, and that the table of contents names.
 * - `folders`: the folders of `lib` whose types belong to the topic. A subfolder that is named elsewhere doesn't count.
 * - `also`: types that belong to the topic although their folder doesn't.
 *
 * `XProps` and `XOptions` follow a type `X` that is named here.
 */
export const TOPICS = [
  {
    id: 'apps',
    title: 'Apps and jobs',
    main: [
      'StatelessWebApp', 'StaticSite', 'Worker', 'StatefulApp', 'ScheduledJob', 'OneOffJob', 'BootstrapJob',
      'Migration',
    ],
    folders: ['app'],
  },
  {
    id: 'databases',
    title: 'Databases and brokers',
    main: ['ReplicatedDatabase', 'DatabaseEngine', 'MessageBroker', 'BrokerEngine', 'KeyValueStore', 'KeyValueEngine', 'ReplicatedWorkload'],
    folders: ['replicated'],
    also: ['DatabasePrivileges', 'Durability', 'IssuerOptions', 'ServerTls'],
  },
  {
    id: 'postgresql',
    title: 'PostgreSQL',
    main: ['PostgresqlEngineProps', 'PostgresVersion'],
    folders: ['engines/postgresql'],
  },
  { id: 'mysql', title: 'MySQL', main: ['MysqlEngineProps', 'MysqlVersion'], folders: ['engines/mysql'] },
  {
    id: 'rabbitmq',
    title: 'RabbitMQ',
    main: ['RabbitmqEngineProps', 'RabbitmqVersion', 'RabbitmqVirtualHost'],
    folders: ['engines/rabbitmq'],
  },
  { id: 'valkey', title: 'Valkey', main: ['ValkeyEngineProps', 'ValkeyPurpose', 'ValkeyVersion'], folders: ['engines/valkey'] },
  {
    id: 'cloudnative-pg',
    title: 'CloudNativePG',
    main: ['CloudNativePgDatabase'],
    folders: ['replicated/cloudnative-pg'],
  },
  {
    id: 'backups',
    title: 'Backups and restores',
    main: ['ClusterBackup', 'BackupStore', 'RestoreSource', 'SnapshotBackup', 'FolderBackup'],
    folders: ['backup'],
  },
  {
    id: 'connections',
    title: 'Connections and NetworkPolicies',
    main: ['Connection', 'NetworkPolicy', 'Peer', 'ForeignWorkload'],
    folders: ['pod/network'],
  },
  {
    id: 'exposure',
    title: 'Services, Ingresses and Gateways',
    main: ['Expose', 'Tls', 'ServiceOptions'],
    folders: ['app/exposure'],
  },
  {
    id: 'configuration',
    title: 'Variables, files and Secrets',
    main: ['Variable', 'FileSource', 'AppConfig', 'AppSecret', 'RandomSecret', 'PlainConfigMap'],
    folders: ['pod/config'],
  },
  {
    id: 'pods',
    title: 'Pods and containers',
    main: ['Health', 'Probe', 'Resources', 'Security', 'Scheduling', 'HelperContainer', 'Port'],
    folders: ['pod'],
  },
  {
    id: 'storage',
    title: 'Volumes and storage',
    main: ['Volume', 'PersistentFolder', 'MemberStorage', 'StorageClass'],
    folders: ['pod/storage'],
    also: ['ClaimRetention', 'ConfigMapVolumeOptions', 'CsiVolumeOptions', 'PerPodOptions'],
  },
  {
    id: 'workloads',
    title: 'Rollouts, RBAC, metrics and adoption',
    main: ['Rollout', 'Account', 'Metrics', 'Alert', 'AdoptedWebApp', 'AdoptedStatefulSet'],
    folders: ['workload'],
    also: ['AdoptedFolder', 'RollingUpdateOptions', 'UpdateStrategy'],
  },
  {
    id: 'scaling',
    title: 'Scaling',
    main: ['Autoscaling', 'QueueScaling', 'EventScaling', 'VerticalScaling'],
    folders: ['workload/scaling'],
  },
  {
    id: 'defaults',
    title: 'Synthesis, defaults and patches',
    main: ['PatternApp', 'PatternDefaults', 'ClusterProfile', 'Patch', 'Picture'],
    folders: ['core', 'defaults', 'analysis'],
    also: ['ToolsImage'],
  },
  {
    id: 'engines',
    title: 'Appendix: types for authors of engines',
    main: ['Engine', 'ClusterFacts', 'EngineSpec', 'EnginePrograms', 'EngineConformance'],
    folders: ['engines'],
    also: [
      'BackupFacts', 'BackupJobSpec', 'BackupLocation', 'BackupSpec', 'BackupStoreType', 'Panel', 'RecoveryTargetType',
      'RestoreFacts',
    ],
  },
];

const isNamed = (name, type) => [name, `${name}Props`, `${name}Options`].includes(type.name);

function topicOf(type) {
  const { filename } = type.locationInModule;
  const steps = filename.split('/').slice(1, -1);
  const byFolder = steps.map((_, i) => TOPICS.find(({ folders }) => folders.includes(steps.slice(0, i + 1).join('/'))));
  const byName = TOPICS.find(({ main, also = [] }) => [...main, ...also].some((name) => isNamed(name, type)));
  const topic = byName ?? byFolder.findLast(Boolean);
  if (topic === undefined) {
    throw new Error(`${type.name} has no topic: add the folder of ${filename} to docs/site/topics.mjs`);
  }
  return topic;
}

/** Returns the topics with their types of a jsii assembly: the main types first, then the others by name. */
export function typesByTopic(types) {
  const byName = Object.values(types).sort((a, b) => a.name < b.name ? -1 : 1);
  return TOPICS.map((topic) => {
    const own = byName.filter((type) => topicOf(type) === topic);
    const first = topic.main.flatMap((name) => own.filter((type) => isNamed(name, type)));
    return { ...topic, types: [...new Set([...first, ...own])] };
  });
}
