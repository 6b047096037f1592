import { KubeObject, idOf, isBackupPod } from '../objects';
import { EFFECTS } from './catalog';
import { Finding, withoutContent } from './finding';
import { backups } from './rules/backups';
import { staleIdentity } from './rules/cloud-identity';
import { cloudNativePg, cloudNativePgNames } from './rules/cloudnative-pg';
import { cloudNativePgBackups } from './rules/cloudnative-pg-backups';
import { configuration } from './rules/configuration';
import { customResources } from './rules/custom-resources';
import { emptyDatabases } from './rules/empty-databases';
import { ephemeralData } from './rules/ephemeral-data';
import { duplicates, ignoredChanges } from './rules/ignored';
import { irreversible } from './rules/irreversible';
import { jobs } from './rules/jobs';
import { removedLogins } from './rules/logins';
import { memberSettings } from './rules/member-settings';
import { openGates } from './rules/migrations';
import { networkPolicies } from './rules/network-policies';
import { rejections } from './rules/rejections';
import { hooksWithData, pruningProtection, removals } from './rules/removals';
import { confusedEntries, repeatedKeys } from './rules/repeated-keys';
import { admission, rollout } from './rules/rollout';
import { rejectedPods } from './rules/pod-admission';
import { routes } from './rules/routes';
import { autoscalerLimits, disruptionBudgets, scaling } from './rules/scaling';
import { unservedVersions } from './rules/served-versions';
import { services } from './rules/services';
import { simultaneousRestarts } from './rules/simultaneous-restarts';
import { terminatingClaims } from './rules/terminating-claims';
import { invalidObjects } from './rules/validity';
import { valkey } from './rules/valkey';
import { majorVersions } from './rules/versions';
import { volumes } from './rules/volumes';
import { Change, Update, UpdateOptions, updateOf } from './update';

/** The rules for one object that exists before and after the update. */
const OBJECT_RULES: ((change: Change, update: Update) => Iterable<Finding>)[] = [
  rejections, volumes, majorVersions, scaling, autoscalerLimits, rollout, admission, services, ignoredChanges, cloudNativePg, customResources,
  pruningProtection, backups, confusedEntries, valkey, cloudNativePgBackups, memberSettings, removedLogins, staleIdentity,
];
/** The rules that compare all objects. */
const SET_RULES: ((update: Update) => Iterable<Finding>)[] = [
  removals, hooksWithData, configuration, routes, networkPolicies, jobs, openGates, disruptionBudgets, duplicates, cloudNativePgNames,
  invalidObjects, repeatedKeys, unservedVersions, rejectedPods, irreversible, emptyDatabases,
];

/** An object that an update adds, changes or removes. */
export interface ObjectChange {
  readonly action: 'added' | 'changed' | 'removed';
  readonly object: KubeObject;
  readonly fields: string[];
}

/** The consequences of an update. */
export interface UpdateReport {
  readonly findings: Finding[];
  readonly objects: ObjectChange[];
}

/** Returns what an apply of the manifests restarts, recreates, loses or cuts off, and what Kubernetes rejects. */
export function analyzeUpdate(previous: KubeObject[], manifests: KubeObject[], options: UpdateOptions = {}): UpdateReport {
  const update = updateOf(sortedBy(previous, idOf), sortedBy(manifests, idOf), options);
  const findings = [
    ...update.changes.flatMap((change) => OBJECT_RULES.flatMap((rule) => [...rule(change, update)])),
    ...SET_RULES.flatMap((rule) => [...rule(update)]),
  ].filter(({ object, effect }) => effect === 'rejected' || !isBackupPod(object));
  findings.push(...ephemeralData(findings, update), ...terminatingClaims([...previous, ...options.others ?? []], findings, update));
  findings.push(...simultaneousRestarts(findings, update));
  const unique = sortedBy([...new Map(findings.map((found) => [JSON.stringify(found), found])).values()], ({ object }) => idOf(object));
  const entry = (action: ObjectChange['action'], object: KubeObject, fields: string[] = []) => ({ action, object: withoutContent(object), fields });
  return {
    findings: Object.keys(EFFECTS).flatMap((effect) => unique.filter((found) => found.effect === effect)),
    objects: [
      ...update.added.map((object) => entry('added', object)),
      ...update.changes.filter(({ fields }) => fields.length > 0).map(({ after, fields }) => entry('changed', after, fields)),
      ...update.removed.map((object) => entry('removed', object)),
    ],
  };
}

function sortedBy<T>(items: T[], keyOf: (item: T) => string): T[] {
  return items.map((item) => ({ item, key: keyOf(item) })).sort((a, b) => Number(a.key > b.key) - Number(a.key < b.key)).map(({ item }) => item);
}
