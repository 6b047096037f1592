import { ApiObject, Chart } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { Check, Labels, exemptionAnnotations } from '../core';
import { Kube, emit } from '../core/manifest';

/** One rule of a Role or a ClusterRole. */
export interface Permission {
  readonly apiGroup: string;
  readonly resource: string;
  readonly verbs: string[];
  /** The `resourceNames`. Defaults to all objects, as a plain `create`, `list` or `watch` requires. */
  readonly names?: string[];
  readonly clusterWide?: boolean;
  /** Why a broad permission is needed. */
  readonly reason?: string;
}

const RBAC = 'rbac.authorization.k8s.io';
/** checkov's checks for wildcards and for privilege escalation. */
const BROAD_RIGHTS = [...[49, 155, 156, 157, 158].map((id) => `CKV_K8S_${id}`), ...[1, 2, 3, 4, 5].map((id) => `CKV2_K8S_${id}`)];

/** Creates a ServiceAccount and its RBAC objects. Its token is mounted only in pods that request it. */
export function emitServiceAccount(scope: Construct, name: string, labels: Labels, permissions: Permission[] = [],
  annotations: { [key: string]: string } = {}): ApiObject {
  const account = emit(scope, 'ServiceAccount', Kube.ServiceAccount, {
    metadata: { name, labels: labels.all, annotations: { ...reasonsOf(permissions), ...annotations } },
    props: { automountServiceAccountToken: false }, fields: ['automountServiceAccountToken'],
  });
  emitRights(scope, name, labels, permissions, name);
  return account;
}

/** Creates a Role and a RoleBinding for namespaced permissions, and a ClusterRole and a ClusterRoleBinding for cluster-wide permissions. */
export function emitRights(scope: Construct, name: string, labels: Labels, permissions: Permission[], accountName: string): void {
  const wide = permissions.filter(({ clusterWide }) => clusterWide);
  const own = permissions.filter(({ clusterWide }) => !clusterWide);
  const subject = { kind: 'ServiceAccount', name: accountName };
  if (own.length > 0) {
    const metadata = { name, labels: labels.all, annotations: reasonsOf(own) };
    emit(scope, 'Role', Kube.Role, { metadata, props: { rules: rulesOf(own) }, fields: ['rules'] });
    emit(scope, 'RoleBinding', Kube.RoleBinding, {
      metadata,
      props: { roleRef: { apiGroup: RBAC, kind: 'Role', name }, subjects: [subject] },
      fields: ['roleRef', 'subjects'],
    });
  }
  if (wide.length > 0) {
    const { namespace } = Chart.of(scope);
    new Check(scope).that(namespace !== undefined, 'account: a ClusterRole is named after the namespace of its ServiceAccount, but the chart has none: set the namespace of the chart');
    // unique, because neither part can contain a colon
    const wideName = `${namespace}:${name}`;
    const metadata = { name: wideName, labels: labels.all, annotations: reasonsOf(wide) };
    emit(scope, 'ClusterRole', Kube.ClusterRole, { metadata, props: { rules: rulesOf(wide) }, fields: ['rules'] });
    emit(scope, 'ClusterRoleBinding', Kube.ClusterRoleBinding, {
      metadata,
      props: { roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name: wideName }, subjects: [{ ...subject, namespace }] },
      fields: ['roleRef', 'subjects'],
    });
  }
}

function rulesOf(permissions: Permission[]): k8s.PolicyRule[] {
  return permissions.map(({ apiGroup, resource, verbs, names }) => ({ apiGroups: [apiGroup], resources: [resource], resourceNames: names, verbs }));
}

function reasonsOf(permissions: Permission[]): { [key: string]: string } {
  const broad = permissions.filter((one) => one.reason !== undefined);
  if (broad.length === 0) {
    return {};
  }
  const reason = [...new Set(broad.map((one) => one.reason))].join('; ');
  return exemptionAnnotations(BROAD_RIGHTS.map((checkov) => ({ checkov, reason })));
}
