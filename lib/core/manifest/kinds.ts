import type { k8s } from 'cdk8s-plus-28';
import type { EmittedKind } from './emit';

const kindOf = <P>(apiVersion: string, kind: string): EmittedKind<P> => ({ GVK: { apiVersion, kind } });

/** The built-in kinds that the library creates, with the props of their generated classes. The classes aren't loaded, because that is slow. */
export const Kube = {
  ClusterRole: kindOf<k8s.KubeClusterRoleProps>('rbac.authorization.k8s.io/v1', 'ClusterRole'),
  ClusterRoleBinding: kindOf<k8s.KubeClusterRoleBindingProps>('rbac.authorization.k8s.io/v1', 'ClusterRoleBinding'),
  ConfigMap: kindOf<k8s.KubeConfigMapProps>('v1', 'ConfigMap'),
  CronJob: kindOf<k8s.KubeCronJobProps>('batch/v1', 'CronJob'),
  Deployment: kindOf<k8s.KubeDeploymentProps>('apps/v1', 'Deployment'),
  HorizontalPodAutoscaler: kindOf<k8s.KubeHorizontalPodAutoscalerV2Props>('autoscaling/v2', 'HorizontalPodAutoscaler'),
  Ingress: kindOf<k8s.KubeIngressProps>('networking.k8s.io/v1', 'Ingress'),
  Job: kindOf<k8s.KubeJobProps>('batch/v1', 'Job'),
  NetworkPolicy: kindOf<k8s.KubeNetworkPolicyProps>('networking.k8s.io/v1', 'NetworkPolicy'),
  PersistentVolumeClaim: kindOf<k8s.KubePersistentVolumeClaimProps>('v1', 'PersistentVolumeClaim'),
  PodDisruptionBudget: kindOf<k8s.KubePodDisruptionBudgetProps>('policy/v1', 'PodDisruptionBudget'),
  ReplicaSet: kindOf<k8s.KubeReplicaSetProps>('apps/v1', 'ReplicaSet'),
  Role: kindOf<k8s.KubeRoleProps>('rbac.authorization.k8s.io/v1', 'Role'),
  RoleBinding: kindOf<k8s.KubeRoleBindingProps>('rbac.authorization.k8s.io/v1', 'RoleBinding'),
  Secret: kindOf<k8s.KubeSecretProps>('v1', 'Secret'),
  Service: kindOf<k8s.KubeServiceProps>('v1', 'Service'),
  ServiceAccount: kindOf<k8s.KubeServiceAccountProps>('v1', 'ServiceAccount'),
  StatefulSet: kindOf<k8s.KubeStatefulSetProps>('apps/v1', 'StatefulSet'),
  StorageClass: kindOf<k8s.KubeStorageClassProps>('storage.k8s.io/v1', 'StorageClass'),
};
