import type { Construct } from 'constructs';
import type { Support } from '../operators';
import { Check, Labels } from '../../core';
import { PostgresqlEngine } from '../../engines/postgresql';
import { Peer } from '../../pod/network';
import { ImagePull, Metadata, Scheduling, Security, USER_IDS, UserIds, checkPull, checkScheduling, checkSecurity, zonesOf } from '../../pod';
import { DATABASE, SettingsWithLogins, resolveSettings, usesSnapshots, warnAboutSingleMember, warnOfOmissions, withDataDefaults } from '..';
import { ClaimRetention, MemberStorage, Metrics, checkQuorumInZones } from '../../workload';
import { CNPG, PRODUCT, SCRATCH } from './cloudnative-pg';
import type { CloudNativePgDatabaseProps } from './props';
import { Roles, resolveRoles } from './roles';
import { Server, resolveServer } from './server';

/** The checked props with all defaults applied. */
export interface Settings extends SettingsWithLogins, Roles {
  readonly props: CloudNativePgDatabaseProps;
  readonly server: Server;
  readonly operatorPods: Peer;
  readonly scheduling: Scheduling;
  readonly imagePull: ImagePull;
  readonly metadata: Metadata;
  readonly security: Security;
}

/** The label and the namespace of the operator's release manifests. */
const OPERATOR_PODS = Peer.pods({ 'app.kubernetes.io/name': 'cloudnative-pg' }, 'cnpg-system');

const MAPPED: Support<CloudNativePgDatabaseProps> = {
  engine: true, storage: true, name: true, members: true, durability: true, databases: true, backup: true, restoreFrom: true, metrics: true,
  resources: true, credentialsResources: true, scheduling: true, imagePull: true, metadata: true, security: true, imageName: true,
  operatorPods: true, pooler: true, importFrom: true, hibernate: true,
};

export function resolveOperatorSettings(
  scope: Construct, id: string, given: CloudNativePgDatabaseProps, isSubclass: boolean,
): Settings {
  const check = new Check(scope);
  const props = withDataDefaults(scope, check.constructProps(given, 'CloudNativePgDatabaseProps', isSubclass));
  const { metrics, metadata = {}, operatorPods = OPERATOR_PODS } = props;
  const [cluster, scheduling, imagePull, security] = check.all(
    () => resolveCluster(scope, id, props),
    () => checkScheduling(check, 'scheduling', props.scheduling),
    () => checkPull(check, 'imagePull', props.imagePull),
    () => checkSecurity(check, 'security', props.security),
    () => metrics === undefined || check.instance('metrics', metrics, Metrics, 'Metrics.prometheus()'),
    () => {
      check.instance('operatorPods', operatorPods, Peer, 'Peer.pods()');
      operatorPods._check(check, 'operatorPods');
    },
    () => CNPG.checkSupport(check, '', props, {
      ...MAPPED,
      confirmDataDeletion: props.confirmDataDeletion === false || 'rewinds an old primary without a confirmation: leave it out',
      dataImport: 'imports only at its bootstrap, without a cut-over: use importFrom, or change version for a major upgrade',
      systemCredentials: 'has no passwords for its system users, which log in by certificates: leave it out',
      controllerResources: 'runs no controller in this namespace: leave it out',
    }),
  );
  const ids = USER_IDS.of(scope) === UserIds.FIXED || 'leaves all IDs to a platform that assigns them (userIds): leave it out';
  const zones = zonesOf(scope, scheduling.zones);
  check.all(
    () => zones && checkQuorumInZones(check, cluster.members, zones),
    () => CNPG.checkSupport(check, 'security.', security, { user: ids, group: ids, supplementalGroups: ids }),
    () => CNPG.checkSupport(check, 'metadata.', metadata, {
      partOf: true, labels: true, podAnnotations: true, annotations: true, workloadAnnotations: 'creates no StatefulSet: use metadata.annotations',
    }),
    () => check.each(Object.keys(cluster.labels.all), (label) => check.that(label !== 'role' && !label.startsWith('cnpg.io/'),
      `the label ${label} is reserved for CloudNativePG: rename it in metadata.labels or PatternDefaults`)),
  );
  warnAboutSingleMember(check, props);
  warnOfOmissions(scope, props, cluster.members);
  return { ...cluster, props, operatorPods, scheduling, imagePull, metadata, security };
}

/** Returns the labels for the pods that the operator creates with the labels in `selector`. */
export function labelsFor(scope: Construct, { name, metadata }: Settings, component: string, selector: { [label: string]: string }): Labels {
  return new Labels(scope, { instance: name, component, product: PRODUCT, partOf: metadata.partOf, extra: metadata.labels, selector });
}

function resolveCluster(scope: Construct, id: string, props: CloudNativePgDatabaseProps): SettingsWithLogins & Roles & Pick<Settings, 'server'> {
  const check = new Check(scope);
  check.all(
    () => check.that(props.engine instanceof PostgresqlEngine, 'engine must be PostgreSQL, which is all that CloudNativePG runs: use DatabaseEngine.postgresql()'),
    () => check.each(['backup', 'restoreFrom'] as const, (prop) => check.that(!usesSnapshots(props[prop]),
      `${prop}.store is BackupStore.snapshots(), and CloudNativePG has no retention policy for snapshots: use an object store such as BackupStore.s3()`)),
  );
  const settings = resolveSettings(scope, id, props, DATABASE, SCRATCH);
  const [server, roles] = check.all(
    () => resolveServer(scope, props, settings),
    () => resolveRoles(check, props, settings),
    () => checkStorage(check, props.storage),
  );
  return { ...settings, ...roles, server };
}

function checkStorage(check: Check, storage: MemberStorage): void {
  const hint = 'leave it out, and use a StorageClass that retains its volumes';
  CNPG.checkSupport(check, 'storage.', storage, {
    size: true, storageClass: true, volumeAttributes: true, expansion: true,
    whenDeleted: storage.whenDeleted === ClaimRetention.DELETE || `deletes the claims with the Cluster: ${hint}`,
    whenScaled: storage.whenScaled === ClaimRetention.DELETE || `deletes the claims of removed instances: ${hint}`,
  });
  CNPG.checkSupport(check, 'storage.expansion.', storage.expansion ?? {}, {
    size: true, maxSize: 'doesn\'t grow volumes automatically: leave it out, and raise expansion.size in time',
  });
}
