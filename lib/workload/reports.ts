import type { Construct } from 'constructs';
import { reportsName } from '../analysis/objects';
import { Defaults, Labels } from '../core';
import { Kube, emit } from '../core/manifest';
import type { Permission } from './service-account';

/** Whether the library's Roles must have only rights of the built-in ClusterRole `admin`. */
export function isForNamespaceAdmin(scope: Construct): boolean {
  return Defaults.valueFor(scope, 'namespaceAdmin') === true;
}

/** Returns the rules for reading a StatefulSet and writing its reports. Neither can change its pod template. */
export function writesReports(scope: Construct, name: string): Permission[] {
  return [
    { apiGroup: 'apps', resource: 'statefulsets', verbs: ['get'], names: [name] },
    isForNamespaceAdmin(scope)
      ? { ...readsReports(name), verbs: ['get', 'patch'] }
      : { apiGroup: 'apps', resource: 'statefulsets/status', verbs: ['patch'], names: [name] },
  ];
}

/** Returns the rule for reading the ConfigMap with the reports about a StatefulSet. */
export function readsReports(name: string): Permission {
  return { apiGroup: '', resource: 'configmaps', verbs: ['get'], names: [reportsName(name)] };
}

/** Creates that ConfigMap without `data`, so that an apply keeps the reports. */
export function emitReports(scope: Construct, statefulSet: string, labels: Labels): void {
  const metadata = { name: reportsName(statefulSet), labels: labels.all };
  emit(scope, 'Reports', Kube.ConfigMap, { metadata, props: {}, fields: ['data'] });
}
