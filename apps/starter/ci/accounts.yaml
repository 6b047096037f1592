# The accounts of CI, which the cluster's administrator applies: bin/production kubectl apply -f ci/accounts.yaml
# ci-production administers the namespace of production.
apiVersion: v1
kind: ServiceAccount
metadata: { name: ci-production, namespace: starter-production }
---
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata:
  name: ci-production
  namespace: starter-production
  annotations: { kubernetes.io/service-account.name: ci-production }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: ci-production, namespace: starter-production }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: starter-deployer }
subjects: [{ kind: ServiceAccount, name: ci-production, namespace: starter-production }]
---
# The rights in a stage's namespace: those of admin, and the next ones. No binding gives them for the whole cluster.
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
  - { kind: ServiceAccount, name: ci-production, namespace: starter-production }
  - { kind: ServiceAccount, name: ci-preview, namespace: starter-production }
---
# ci-preview creates namespaces, and gives itself rights in them. RBAC can't limit that by name, so this policy does.
# Never delete the policy before the ClusterRoleBinding at the end.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: starter-previews }
spec:
  matchConstraints:
    resourceRules:
      - { apiGroups: ['', rbac.authorization.k8s.io], apiVersions: ['*'], operations: ['*'], resources: [namespaces, rolebindings] }
  matchConditions:
    - name: ci-preview
      expression: request.userInfo.username == 'system:serviceaccount:starter-production:ci-preview'
  validations:
    - message: the namespace of a preview must be starter-pr- and a number
      expression: >-
        (request.resource.resource == 'namespaces' ? request.name : request.namespace).matches('^starter-pr-[0-9]+$')
    # A privileged pod could read the volumes of production on its node.
    - message: the namespace of a preview must enforce the Pod Security level restricted or baseline
      expression: >-
        request.resource.resource != 'namespaces' || request.operation == 'DELETE' ||
        object.metadata.?labels['pod-security.kubernetes.io/enforce'].orValue('') in ['restricted', 'baseline']
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: starter-previews }
spec: { policyName: starter-previews, validationActions: [Deny] }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: ci-preview, namespace: starter-production }
---
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata:
  name: ci-preview
  namespace: starter-production
  annotations: { kubernetes.io/service-account.name: ci-preview }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: starter-previews }
rules:
  - { apiGroups: [''], resources: [namespaces], verbs: [get, list, watch, create, patch, delete] }
  - { apiGroups: [rbac.authorization.k8s.io], resources: [rolebindings], verbs: [create] }
  - { apiGroups: [rbac.authorization.k8s.io], resources: [clusterroles], resourceNames: [starter-deployer], verbs: [bind] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: starter-previews }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: starter-previews }
subjects: [{ kind: ServiceAccount, name: ci-preview, namespace: starter-production }]
