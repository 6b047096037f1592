import type { PlainText } from '../pod/config';
import type { Check } from '../core';
import { ClusterSettings, Engine, EngineSpec } from '../engines';
import type { ImagePull, Metadata, PodOptions, ResolvedResources, Scheduling, Security } from '../pod';
import type { Connection } from '../pod/network';
import { ClaimRetention, Metrics, Permission, Right, ToolsImage, permission } from '../workload';
import type { Login } from './login';
import type { ResolvedPooler } from './pooler';
import type { ClusterSnapshots } from './snapshots';

/** A database or broker: its checked props with all defaults applied, and the spec of its engine. All its objects are created from this record. */
export interface Cluster extends ClusterSettings {
  readonly engine: Engine;
  readonly spec: EngineSpec;
  /** Empty if the engine has no authentication. */
  readonly logins: Login[];
  /** The keys of `systemSecret`. Empty if the engine has no system users. */
  readonly systemPasswords: string[];
  readonly isSystemSecretGenerated: boolean;
  readonly isHibernated: boolean;
  readonly scheduling: Scheduling;
  readonly imagePull: ImagePull;
  readonly metadata: Metadata;
  readonly security: Security;
  readonly metrics?: Metrics;
  readonly pooler?: ResolvedPooler;
  readonly snapshots: ClusterSnapshots;
  readonly dataImport?: ResolvedImport;
  /** The image of the controller and of the credentials Job. */
  readonly tools: Required<ToolsImage>;
  readonly controllerResources: ResolvedResources;
  readonly credentialsResources: ResolvedResources;
  /** Checks that the strings of the spec contain no secrets. */
  readonly plain: PlainText;
}

/** The checked `DataImport`, with all defaults applied. */
export interface ResolvedImport {
  readonly sources: ImportSource[];
  readonly cutOver: boolean;
  readonly offline: boolean;
}

export interface ImportSource {
  /** The declared database, and its owner. */
  readonly name: string;
  readonly owner: string;
  readonly connection: Connection;
  /** The name of the database in the source, unless a Secret has it. */
  readonly database: string;
  /** Identifies the database, as far as that is known at synthesis. */
  readonly address: string;
  /** The source, if it is a `ReplicatedDatabase`. */
  readonly cluster?: Cluster;
}

/** Returns the pod options of the controller and of the credentials Job. They hold no data, so the zones and the spread of members don't apply. */
export function toolPodOptions({ scheduling, imagePull }: Pick<Cluster, 'scheduling' | 'imagePull'>): PodOptions {
  return { scheduling: { ...scheduling, zones: undefined, hostSpread: undefined, zoneSpread: undefined }, pull: imagePull };
}

/** Checks and converts the rights of an engine. */
export function permissionsOf(check: Check, prop: string, rights: Right[] = []): Permission[] {
  const permissions: Permission[] = [];
  check.list(`${prop}: rights`, rights, (item, right) => permissions.push(permission(check, item, right)));
  return permissions;
}

/** Whether the controller applies `whenScaled: DELETE`. Kubernetes would delete a claim even if no remaining member has its data. */
export function deletesRemovedClaims({ spec, storage }: Cluster): boolean {
  return spec.controller !== undefined && storage.retention.whenScaled === ClaimRetention.DELETE;
}
