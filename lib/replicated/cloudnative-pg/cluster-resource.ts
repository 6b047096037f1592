import type { ApiObject } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { isDeepStrictEqual } from 'util';
import { podSettings } from '../operators';
import { Check, Labels, sizeQuantity } from '../../core';
import { NOT_DELETED } from '../../core/manifest';
import { Durability } from '../../engines';
import { HostSpread, defaultGroups, unlessEmpty } from '../../pod';
import { ResolvedAccount, quorum } from '../../workload';
import { capacityOf } from '../../pod/storage';
import { backupStoreName, storesOf } from './backups';
import { CNPG } from './cloudnative-pg';
import { isKept } from './kept-objects';
import { pluginFor } from './object-store';
import { hbaRules, managedRoles } from './roles';
import { POSTGRES_USER } from './server';
import type { Settings } from './settings';

/** @see https://cloudnative-pg.io/docs/devel/instance_manager#shutdown-control */
const LIFECYCLE = {
  // by default, a terminating primary rejects new clients and waits three minutes for pooled connections to end
  smartShutdownTimeout: 0,
  // the grace period of the pods: as long as Cluster Autoscaler waits
  stopDelay: 600,
  // by default, the primary restarts without a switchover
  primaryUpdateMethod: 'switchover',
  primaryUpdateStrategy: 'unsupervised',
};

/** Lets a restored cluster archive to the path of its source. @see https://cloudnative-pg.io/docs/devel/recovery */
const CONTINUE_ARCHIVE = { 'cnpg.io/skipEmptyWalArchiveCheck': 'enabled' };
/** @see https://cloudnative-pg.io/docs/devel/declarative_hibernation */
const HIBERNATION = { 'cnpg.io/hibernation': 'on' };

export const identityOf = (settings: Settings): ResolvedAccount | undefined => storesOf(settings).find(({ identity }) => identity)?.identity;

/** Creates the `Cluster`. `instances`: the labels of its pods. */
export function emitCluster(scope: Construct, settings: Settings, instances: Labels, bootstrap: object): ApiObject {
  const { name, labels, members, backup, server: { parameters, libraries, tls } } = settings;
  const { claim, volumeAttributesClassName } = settings.storage;
  const { annotations = {} } = identityOf(settings) ?? {};
  reserveNames(scope, settings);
  return CNPG.emit(scope, 'Resource', 'Cluster', {
    name,
    labels,
    annotations: {
      ...isKept(settings) && NOT_DELETED,
      ...backup?.facts.autoRecover && CONTINUE_ARCHIVE,
      ...settings.isHibernated && HIBERNATION,
    },
    spec: {
      ...LIFECYCLE, ...bootstrap, ...podFields(scope, settings, instances),
      instances: members,
      // the budget of a single instance would block every drain
      enablePDB: members > 1,
      storage: {
        size: sizeQuantity(capacityOf(claim).declared),
        storageClass: claim.storageClassName, pvcTemplate: volumeAttributesClassName && { volumeAttributesClassName },
      },
      postgresql: {
        parameters,
        shared_preload_libraries: unlessEmpty(libraries),
        pg_hba: hbaRules(settings, tls !== undefined),
        synchronous: synchronous(settings),
      },
      managed: { roles: managedRoles(settings) },
      certificates: tls?.secret && { serverTLSSecret: tls.secret.name, serverCASecret: tls.secret.name },
      plugins: backup && [pluginFor(backupStoreName(settings), backup.access.location, true)],
      serviceAccountTemplate: Object.keys(annotations).length > 0 ? { metadata: { annotations } } : undefined,
    },
  });
}

/** @see https://cloudnative-pg.io/docs/devel/failover#failover-quorum-quorum-based-failover */
function synchronous({ members, durability }: Settings): object | undefined {
  const isRequired = durability === Durability.ZERO_LOSS;
  return members === 1 || durability === Durability.BEST_EFFORT ? undefined : {
    method: 'any',
    number: quorum(members) - 1,
    dataDurability: isRequired ? 'required' : 'preferred',
    // without it, the operator also promotes a replica that may lack acknowledged writes
    failoverQuorum: isRequired,
  };
}

function podFields(scope: Construct, settings: Settings, labels: Labels): object {
  const { user = POSTGRES_USER, group = user, supplementalGroups = defaultGroups(scope) } = settings.security;
  const { metadata, container, spec } = podSettings(scope, {
    labels, user, hostSpread: HostSpread.REQUIRED, spreadPerRevision: false,
    annotations: settings.metadata.podAnnotations,
    identityLabels: identityOf(settings)?.podLabels,
    options: { group, supplementalGroups, scheduling: settings.scheduling, pull: settings.imagePull },
  }, { name: 'postgres', image: settings.server.image, resources: settings.resources });
  const {
    affinity, nodeSelector, tolerations, securityContext, topologySpreadConstraints, priorityClassName, schedulerName, imagePullSecrets, ...others
  } = spec;
  CNPG.checkSupport(new Check(scope), 'the pod setting ', others, {
    runtimeClassName: 'has no field for it: leave scheduling.runtimeClass out, in the props and in PatternDefaults',
  });
  return {
    imageName: container.image, imagePullPolicy: container.imagePullPolicy, imagePullSecrets, resources: container.resources,
    inheritedMetadata: metadata,
    podSecurityContext: securityContext, postgresUID: securityContext!.runAsUser, postgresGID: securityContext!.runAsGroup,
    topologySpreadConstraints, priorityClassName, schedulerName,
    affinity: {
      nodeSelector, tolerations, nodeAffinity: affinity?.nodeAffinity, additionalPodAffinity: affinity?.podAffinity,
      ...antiAffinityFields(labels, affinity?.podAntiAffinity),
    },
  };
}

/** The operator writes the term that separates the instances, and adds the others. */
function antiAffinityFields(labels: Labels, terms: k8s.PodAntiAffinity = {}): object {
  const { requiredDuringSchedulingIgnoredDuringExecution: required = [], preferredDuringSchedulingIgnoredDuringExecution: preferred = [] } = terms;
  const isOwn = (term?: k8s.PodAffinityTerm) => isDeepStrictEqual(term?.labelSelector?.matchLabels, labels.selector);
  const type = isOwn(required[0]) ? 'required' : isOwn(preferred[0]?.podAffinityTerm) ? 'preferred' : undefined;
  const others = {
    requiredDuringSchedulingIgnoredDuringExecution: unlessEmpty(required.slice(type === 'required' ? 1 : 0)),
    preferredDuringSchedulingIgnoredDuringExecution: unlessEmpty(preferred.slice(type === 'preferred' ? 1 : 0)),
  };
  return {
    ...type === undefined ? { enablePodAntiAffinity: false } : { podAntiAffinityType: type },
    additionalPodAntiAffinity: Object.values(others).some(Boolean) ? others : undefined,
  };
}

/** The operator overwrites a ServiceAccount, Role or PodDisruptionBudget with one of these names. */
function reserveNames(scope: Construct, { name, members, application, server }: Settings): void {
  const named = (...suffixes: (string | number)[]) => suffixes.map((suffix) => `${name}-${suffix}`);
  const instances = named(...Array.from({ length: members }, (_, i) => i + 1));
  CNPG.reserve(scope, {
    'core/ServiceAccount': [name],
    'rbac.authorization.k8s.io/Role': [name],
    'rbac.authorization.k8s.io/RoleBinding': [name],
    'policy/PodDisruptionBudget': [name, ...named('primary')],
    'core/Service': named('rw', 'ro', 'r'),
    'core/Secret': named('ca', 'replication', ...application.generated ? ['app'] : [], ...server.tls?.secret ? [] : ['server']),
    'core/Pod': instances,
    'core/PersistentVolumeClaim': instances,
  });
}
