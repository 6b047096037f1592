import type { Construct } from 'constructs';
import { reportsName } from '../analysis/objects';
import { Labels } from '../core';
import { Kube, emit } from '../core/manifest';
import type { Permission } from './service-account';

/** Returns the rules for reading a StatefulSet and writing its reports. Neither can change its pod template. */
export function writesReports(name: string): Permission[] {
  return [
    { apiGroup: 'apps', resource: 'statefulsets', verbs: ['get'], names: [name] },
    { ...readsReports(name), verbs: ['get', 'patch'] },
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
