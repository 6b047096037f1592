/** The severities, in descending order. They are the levels of SARIF. */
export const SEVERITIES = ['error', 'warning', 'note'] as const;
export type Severity = typeof SEVERITIES[number];

/** The effects of an update with their headings, in the order of the reports. */
export const EFFECTS = {
  'data-loss': 'Data at risk',
  'quorum-loss': 'Quorum at risk',
  'irreversible': 'Can\'t be rolled back',
  'rejected': 'Rejected by Kubernetes',
  'disconnect': 'Clients cut off',
  'downtime': 'Downtime',
  'ignored': 'Not applied as written',
  'recreate': 'Jobs and replacements',
  'restart': 'Restarts',
  'other': 'Other effects',
};
export type Effect = keyof typeof EFFECTS;

const rule = (effect: Effect, severity: Severity, summary: string) => ({ effect, severity, summary });

/** All rules, each with its highest severity. The ids are a contract, because users name them in `--allow`. */
export const RULES = {
  'data-removed': rule('data-loss', 'error', 'An object that holds data leaves the manifests'),
  'data-renamed': rule('data-loss', 'error', 'An object that holds data gets another name or namespace, or apps get a new, empty database'),
  'volume-replaced': rule('data-loss', 'error', 'Pods get another volume, or mount it at another path'),
  'volume-shrunk': rule('data-loss', 'error', 'A volume gets smaller, which requires a new volume'),
  'storage-class-changed': rule('data-loss', 'error', 'A volume gets another StorageClass, which requires a new volume'),
  'claims-deleted': rule('data-loss', 'error', 'A scale-down or a forced replacement deletes PersistentVolumeClaims'),
  'claim-terminating': rule('data-loss', 'error', 'A pod stops whose claim is Terminating'),
  'retention-weakened': rule('data-loss', 'error', 'A later deletion will delete data or backups that are retained today'),
  'major-version': rule('data-loss', 'error', 'Another major version or another product gets the existing data'),
  'keys-lost': rule('data-loss', 'error', 'A key-value store no longer keeps or serves its keys'),
  'backups-stopped': rule('data-loss', 'error', 'Backups are removed or suspended, or the encryption of their path changes'),
  'restore-ignored': rule('data-loss', 'error', 'A new restoreFrom has no effect, so the database keeps or gets another state'),
  'below-quorum': rule('quorum-loss', 'error', 'A scale-down leaves no majority of the members'),
  'irreversible': rule('irreversible', 'error', 'An apply of the previous manifests doesn\'t take the change back'),
  'immutable-field': rule('rejected', 'error', 'An immutable field changes'),
  'invalid-update': rule('rejected', 'error', 'A new object, or an object after the merge, is invalid'),
  'port-closed': rule('disconnect', 'error', 'A port of a Service or a listener of a Gateway is removed'),
  'service-removed': rule('disconnect', 'error', 'A Service leaves the manifests'),
  'endpoints-lost': rule('disconnect', 'error', 'The selector or a targetPort of a Service misses the old or the new pods'),
  'address-changed': rule('disconnect', 'error', 'A load balancer, a node port or the controller of a route changes'),
  'route-removed': rule('disconnect', 'error', 'A host or path is no longer routed, or a route may be detached'),
  'reference-broken': rule('disconnect', 'error', 'An object refers to a missing object, key, port or listener'),
  'key-removed': rule('disconnect', 'error', 'A Secret, a ConfigMap or one of their keys is removed'),
  'traffic-denied': rule('disconnect', 'error', 'NetworkPolicies deny a connection that is allowed today, or that a new client needs'),
  'tls-changed': rule('disconnect', 'error', 'A running database, broker or store gets or loses TLS'),
  'login-locked': rule('disconnect', 'error', 'A user leaves the props, so its login is locked'),
  'pods-isolated': rule('disconnect', 'warning', 'The first NetworkPolicy selects running pods'),
  'pods-stopped': rule('downtime', 'warning', 'All pods of a workload stop'),
  'rollout-blocked': rule('downtime', 'warning', 'A rollout can\'t proceed'),
  'readiness-removed': rule('downtime', 'warning', 'New pods get requests before they are ready'),
  'replicas-reset': rule('downtime', 'warning', 'The apply overwrites the number of pods'),
  'change-ignored': rule('ignored', 'warning', 'The apply succeeds, but the previous value remains in effect'),
  'ports-merged': rule('ignored', 'error', 'A client-side apply confuses TCP and UDP ports with the same number'),
  'entries-merged': rule('ignored', 'warning', 'A client-side apply confuses the entries of a list that have the same key'),
  'stale-config': rule('ignored', 'warning', 'Running pods keep the previous values of a ConfigMap or Secret, or their cloud identity'),
  'migration-skipped': rule('ignored', 'error', 'New pods don\'t wait for a migration that has changed'),
  'duplicate-object': rule('ignored', 'warning', 'The manifests have different definitions of one object'),
  'recreated': rule('recreate', 'warning', 'An object is replaced by a new object'),
  'job-runs': rule('recreate', 'note', 'A Job is created, and runs'),
  'restart': rule('restart', 'note', 'Pods are replaced in a rolling update'),
  'simultaneous-restarts': rule('restart', 'note', 'Several databases, brokers or stores restart at the same time'),
  'stopped-app-starts': rule('other', 'error', 'The apply starts an app that was scaled to zero manually'),
  'login-remains': rule('other', 'error', 'The previous owner of a database can still log in'),
  'restart-deferred': rule('other', 'note', 'Only future pods get the new template'),
  'config-reloaded': rule('other', 'note', 'Running pods get new configuration files'),
  'scaled': rule('other', 'note', 'The number of pods changes'),
  'volume-expanded': rule('other', 'note', 'A volume gets larger'),
  'backup-missing': rule('other', 'warning', 'A new WAL archive has no base backup'),
  'drain-blocked': rule('other', 'warning', 'A PodDisruptionBudget allows no eviction'),
};
export type RuleId = keyof typeof RULES;
