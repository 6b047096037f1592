import { Check, checkReason, quote } from '../core';
import type { Permission } from './service-account';

/** An RBAC permission: one rule of a Role or a ClusterRole. @see https://kubernetes.io/docs/reference/access-authn-authz/rbac/ */
export interface Right {
  /** The resource, in the plural: `configmaps`, `pods/log`. */
  readonly resource: string;

  /** The allowed verbs: `get`, `list`, `watch`, `create`, `update`, `patch`, `delete`, `deletecollection`. */
  readonly verbs: string[];

  /**
   * The API group of the resource.
   *
   * @default - '', the core group with Pods, ConfigMaps, Secrets and Services
   */
  readonly apiGroup?: string;

  /**
   * Limits the rule to objects with these names (`resourceNames`). With `list` and `watch`, the client must select
   * `metadata.name`. Not for `deletecollection`, nor for `create` except on a subresource or with server-side apply.
   *
   * @default - all objects of the resource
   */
  readonly names?: string[];

  /**
   * Whether the rule is part of a ClusterRole: for all namespaces, or for cluster-scoped resources such as nodes.
   *
   * @default false
   */
  readonly clusterWide?: boolean;

  /**
   * The reason for a broad permission, for linters and auditors. It allows `*`, special verbs such as `bind` and `use`, access to all Secrets, and
   * resources that allow privilege escalation, such as `pods/exec`.
   *
   * @default - broad permissions are errors
   */
  readonly reason?: string;
}

const VERBS = ['get', 'list', 'watch', 'create', 'update', 'patch', 'delete', 'deletecollection'];
const BROAD_VERBS = ['*', 'approve', 'bind', 'escalate', 'impersonate', 'sign', 'use'];
/** Resources whose names can have more characters than a DNS subdomain: `system:view`, `example.com/signer`. */
const WITH_FREE_NAMES = [
  'roles', 'rolebindings', 'clusterroles', 'clusterrolebindings', 'certificatesigningrequests', 'signers', 'users',
  'groups', 'uids', 'userextras', 'clustertrustbundles', 'ipaddresses',
];
const READ_VERBS = ['get', 'list', 'watch'];
const RESOURCE = /^[a-z][a-z0-9]*(\/[a-z][a-z0-9]*)?$/;
const ANY_RESOURCE = /^(\*|[a-z][a-z0-9-]*)(\/[a-z][a-z0-9]*)?$/;
/** Resources that allow privilege escalation. */
const ESCALATING = [
  'roles', 'rolebindings', 'clusterroles', 'clusterrolebindings', 'pods/exec', 'pods/attach', 'serviceaccounts/token', 'nodes/proxy',
  'certificatesigningrequests/approval', 'validatingwebhookconfigurations', 'mutatingwebhookconfigurations',
];
/** An app that can create these in every namespace can use any ServiceAccount of the cluster. */
const WORKLOADS = ['pods', 'deployments', 'statefulsets', 'daemonsets', 'replicasets', 'replicationcontrollers', 'jobs', 'cronjobs'];
/** Cluster-scoped resources, for which a Role has no effect. */
const CLUSTER_SCOPED = [
  'nodes', 'namespaces', 'persistentvolumes', 'customresourcedefinitions', 'storageclasses', 'volumeattributesclasses', 'ingressclasses', 'priorityclasses',
  'runtimeclasses', 'csidrivers', 'csinodes', 'volumeattachments', 'apiservices', 'certificatesigningrequests',
];

/** Checks a `Right` and applies its defaults. */
export function permission(check: Check, prop: string, given: Right): Permission {
  const converted = toPermission(check.props(prop, given, 'Right'));
  const { resource, verbs, apiGroup, names, clusterWide, reason } = converted;
  checkReason(check, `${prop}.reason`, reason);
  const isBroad = reason !== undefined;
  const known = isBroad ? [...VERBS, ...BROAD_VERBS] : VERBS;
  check.that(typeof resource === 'string' && (isBroad ? ANY_RESOURCE : RESOURCE).test(resource),
    () => `${prop}.resource must be a kind in the plural such as 'configmaps', got ${quote(resource)}: name each kind${resource === '*' ? ', or give a reason' : ''}`);
  check.that(isBroad || !ESCALATING.includes(resource),
    `${prop}.resource is '${resource}', which allows privilege escalation: give a reason`);
  if (apiGroup !== '' && !(isBroad && apiGroup === '*')) {
    check.objectName(`${prop}.apiGroup`, apiGroup);
  }
  check.given(`${prop}.verbs`, verbs, 'list the allowed verbs');
  check.list(`${prop}.verbs`, verbs, (_, verb) => check.that(known.includes(verb), () => `${prop}.verbs must be some of ${known.join(', ')}, got ${quote(verb)}: name each${BROAD_VERBS.includes(verb) ? ', or give a reason' : ''}`));
  check.that(verbs.length > 0, `${prop}.verbs is empty: list the allowed verbs`);
  if (names !== undefined) {
    checkNames(check, prop, resource, verbs, names);
  }
  const reads = verbs.some((verb) => READ_VERBS.includes(verb));
  check.boolean(`${prop}.clusterWide`, clusterWide);
  checkReach(check, prop, { resource, apiGroup, clusterWide, isBroad, writes: verbs.some((verb) => !READ_VERBS.includes(verb)) });
  check.that(isBroad || resource !== 'secrets' || apiGroup !== '' || names !== undefined || !reads,
    `${prop} lets the program read every Secret of the namespace: name those that it needs, or give a reason`);
  return converted;
}

/** Like `permission`, for the library's own rights, which its tests check. */
function toPermission({ resource, verbs, apiGroup = '', names, clusterWide = false, reason }: Right): Permission & { readonly clusterWide: boolean } {
  return { apiGroup, resource, verbs, names, clusterWide, reason };
}

/** @see https://kubernetes.io/docs/reference/access-authn-authz/rbac/#referring-to-resources */
function checkNames(check: Check, prop: string, resource: string, verbs: string[], names: string[]): void {
  const [kind, subresource] = resource.split('/');
  check.list(`${prop}.names`, names, (item, name) => {
    // the name of a proxy request includes the port
    if (WITH_FREE_NAMES.includes(kind) || subresource === 'proxy') {
      check.string(item, name);
      check.that(name.trim() !== '', `${item} is empty: name an object`);
    } else {
      check.objectName(item, name);
    }
  });
  check.that(names.length > 0, `${prop}.names is empty: name an object, or leave it out for all of the kind`);
  // the URL of a POST has no name, except for a subresource. That of a server-side apply has one
  const creates = verbs.includes('create') && subresource === undefined;
  const wide = creates && !verbs.includes('patch') ? 'create' : verbs.find((verb) => verb === 'deletecollection');
  check.that(wide === undefined,
    `${prop} restricts '${wide}' by names, which RBAC doesn't support: use a separate right without names`);
}

/** An app's client library is likely to create objects by a POST. */
export function warnOfNamedCreate(check: Check, prop: string, { resource, verbs, names }: Permission): void {
  check.should(names === undefined || !verbs.includes('create') || resource.includes('/'), 'create-with-names',
    `${prop} restricts 'create' by names, which allows server-side apply, `
    + 'but no POST: use a separate right without names for that');
}

interface Scope {
  readonly resource: string;
  readonly apiGroup: string;
  readonly clusterWide: boolean;
  readonly writes: boolean;
  readonly isBroad: boolean;
}

/** Rejects rules that have no effect, and cluster-wide rules that allow privilege escalation. */
function checkReach(check: Check, prop: string, { resource, apiGroup, clusterWide, writes, isBroad }: Scope): void {
  const [kind] = resource.split('/');
  check.that(clusterWide || !CLUSTER_SCOPED.includes(kind), `${prop}.resource is '${resource}', which is cluster-scoped, so a Role has no effect: give clusterWide: true`);
  check.that(isBroad || !clusterWide || resource !== 'secrets' || apiGroup !== '',
    `${prop} grants access to the Secrets of all namespaces, including ServiceAccount tokens: leave clusterWide out, and name those that it needs, or give a reason`);
  check.that(isBroad || !clusterWide || !writes || !WORKLOADS.includes(resource),
    `${prop} lets the program run ${resource} in every namespace, with any ServiceAccount of the cluster: leave clusterWide out, or give a reason`);
}
