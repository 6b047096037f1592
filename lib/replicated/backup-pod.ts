import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { Labels, tidy } from '../core';
import { IGNORE_HEALTH, Kube, emit } from '../core/manifest';
import { onDemandName } from '../workload';

/** Keeps the ReplicaSet from adopting other pods with the labels of the backup, such as that of `backups`. */
const OWN = { 'cdk8s-patterns/on-demand': 'true' };

/**
 * Creates the ReplicaSet that the controller scales up for the first backup (backup_pod.py). It has the pod of the
 * patched CronJob. `status` is the ConfigMap with the request.
 */
export function emitBackupPod(scope: Construct, cronJob: ApiObject, labels: Labels, status: string): void {
  emit(scope, 'OnDemand', Kube.ReplicaSet, {
    metadata: { name: onDemandName(cronJob.name), labels: labels.all, annotations: IGNORE_HEALTH },
    props: () => ({ spec: specOf(cronJob.toJson().spec, labels, status) }),
    afterPatches: (own) => {
      const annotations = { ...cronJob.toJson().metadata.annotations, ...own.metadata.annotations };
      return { ...own, metadata: tidy({ ...own.metadata, annotations }, true) };
    },
  });
}

function specOf({ suspend, jobTemplate: { spec: job } }: any, labels: Labels, status: string): any {
  const { metadata, spec: { containers, ...pod } } = job.template;
  const env = [
    { name: 'BACKUP_DEADLINE_SECONDS', value: String(job.activeDeadlineSeconds ?? 0) },
    { name: 'BACKUP_REQUEST', valueFrom: { configMapKeyRef: { name: status, key: 'backup.request', optional: true } } },
  ];
  const withRequest = (one: any): any => one.name === 'backup' ? { ...one, env: [...one.env, ...env] } : one;
  return {
    // an apply or a self-heal of a declared number would end a running backup
    replicas: suspend ? 0 : undefined,
    selector: { matchLabels: { ...labels.selector, ...OWN } },
    template: {
      metadata: { ...metadata, labels: { ...metadata.labels, ...OWN } },
      spec: { ...pod, restartPolicy: 'Always', containers: containers.map(withRequest) },
    },
  };
}
