# The account of CI for production. The cluster's administrator applies this folder with kubectl apply -f ci.
# The tokens have their own namespace, because a pod that may create Secrets can get each token of its namespace.
apiVersion: v1
kind: Namespace
metadata: { name: starter-ci }
---
# ci-production administers the namespace of production.
apiVersion: v1
kind: ServiceAccount
metadata: { name: ci-production, namespace: starter-ci }
---
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata:
  name: ci-production
  namespace: starter-ci
  annotations: { kubernetes.io/service-account.name: ci-production }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: ci-production, namespace: starter-production }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: starter-deployer }
subjects: [{ kind: ServiceAccount, name: ci-production, namespace: starter-ci }]
---
# The rights in production's namespace: those of admin, and the next ones. No binding gives them for the whole cluster.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: starter-deployer }
aggregationRule:
  clusterRoleSelectors:
    - matchLabels: { rbac.authorization.k8s.io/aggregate-to-admin: 'true' }
    - matchLabels: { cdk8s-patterns/aggregate-to: starter-deployer }
---
# Add the group of each further operator whose objects your program declares.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: starter-operators
  labels: { cdk8s-patterns/aggregate-to: starter-deployer }
rules:
  - apiGroups:
      - cert-manager.io
      - cloud.google.com
      - gateway.networking.k8s.io
      - monitoring.coreos.com
      - networking.gke.io
      - networking.k8s.aws
      - traefik.io
    resources: ['*']
    verbs: [get, list, watch, create, update, patch, delete]
---
# A plan compares the classes that a stage declares. Only the administrator changes them.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: starter-classes }
rules:
  - apiGroups: [scheduling.k8s.io, storage.k8s.io]
    resources: [priorityclasses, storageclasses, volumeattributesclasses]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: starter-classes }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: starter-classes }
subjects:
  - { kind: ServiceAccount, name: ci-production, namespace: starter-ci }
  - { kind: ServiceAccount, name: ci-preview, namespace: starter-ci }
