# The account of CI for previews, and the rules that separate their namespaces from production.
# Any branch of the repository can act as this account. Never delete the policies before the binding at the end.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: starter-preview-contents }
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: ['', networking.k8s.io, gateway.networking.k8s.io, traefik.io]
        apiVersions: ['*']
        operations: [CREATE, UPDATE]
        resources: [namespaces, persistentvolumeclaims, services, ingresses, httproutes, grpcroutes, middlewares]
      - { apiGroups: [''], apiVersions: ['*'], operations: [CREATE], resources: [pods] }
  # The rules hold for each user, because an account can pass its rights on to another one.
  matchConditions:
    - name: preview
      expression: >-
        (request.resource.resource == 'namespaces' ? request.?name : request.?namespace).orValue('')
        .matches('^starter-pr-[0-9]+$')
  variables:
    # The Pod Security levels of previews. With baseline, a pod can forge packets on its node's network.
    - name: levels
      expression: "['restricted']"
    # The labels of the namespace, as regular expressions. NetworkPolicies and Gateways admit namespaces by labels.
    - name: labels
      expression: >-
        ['kubernetes.io/metadata.name', 'pod-security.kubernetes.io/enforce', '(deploy.)?cdk8s-patterns/.*',
        '.*/pod-readiness-gate-inject']
    # The annotations of the namespace, of Services and of routes. Others can claim host names and load balancers.
    - name: annotations
      expression: >-
        ['(kubectl.kubernetes.io|cdk8s-patterns|kustomize.toolkit.fluxcd.io)/.*',
        'argocd.argoproj.io/(sync|compare)-.*', 'helm.sh/resource-policy', 'kube-score/.*',
        'cert-manager.io/(cluster-issuer|issue-temporary-certificate)', 'acme.cert-manager.io/http01-edit-in-place',
        'kubernetes.io/ingress.(class|allow-http)',
        'traefik.ingress.kubernetes.io/(router.(entrypoints|middlewares|priority)|service.(serversscheme|sticky.*))',
        'alb.ingress.kubernetes.io/(backend-protocol.*|certificate-arn|healthcheck-.*|listen-ports|scheme)',
        'alb.ingress.kubernetes.io/(ssl-redirect|success-codes|target-group-attributes|target-type)',
        'cloud.google.com/(app-protocols|backend-config|neg)',
        'networking.gke.io/(managed-certificates|v1beta1.FrontendConfig)']
    # The Middlewares of Traefik. Some others send requests to any address in Traefik's name.
    - name: middlewares
      expression: >-
        ['basicAuth', 'buffering', 'compress', 'headers', 'ipAllowList', 'redirectRegex', 'redirectScheme',
        'stripPrefix']
    - name: host
      expression: "'(^|[.-])' + request.namespace + '[.]'"
    - name: kind
      expression: request.kind.kind
    - name: old
      expression: "oldObject == null ? dyn({}) : oldObject"
    # Controllers such as cert-manager add annotations and node ports. They can change production's routes anyway.
    - name: isController
      expression: >-
        ['update', 'patch'].exists(verb, authorizer.group('networking.k8s.io').resource('ingresses')
        .namespace('starter-production').check(verb).allowed())
    - name: newLabels
      expression: >-
        object.metadata.?labels.orValue({}).filter(key,
        !variables.labels.exists(one, key.matches('^(' + one + ')$')) &&
        variables.old.?metadata.?labels[?key] != object.metadata.labels[?key])
    - name: newAnnotations
      expression: >-
        object.metadata.?annotations.orValue({}).filter(key,
        !variables.annotations.exists(one, key.matches('^(' + one + ')$')) &&
        variables.old.?metadata.?annotations[?key] != object.metadata.annotations[?key])
  validations:
    # A privileged pod could read the volumes and Secrets of production on its node.
    - messageExpression: "'the namespace of a preview must enforce the Pod Security level ' + variables.levels[0]"
      expression: >-
        variables.kind != 'Namespace' ||
        object.metadata.?labels[?'pod-security.kubernetes.io/enforce'].orValue('') in variables.levels
    - messageExpression: "'ci/previews.yaml must list the label ' + variables.newLabels[0]"
      expression: variables.kind != 'Namespace' || size(variables.newLabels) == 0 || variables.isController
    - messageExpression: "'ci/previews.yaml must list the annotation ' + variables.newAnnotations[0]"
      expression: >-
        variables.kind in ['Pod', 'PersistentVolumeClaim'] || size(variables.newAnnotations) == 0 ||
        variables.isController
    - message: a pod of a preview must have no priority above 0, or it would displace production's pods
      expression: variables.kind != 'Pod' || object.spec.?priority.orValue(0) <= 0
    - message: a pod of a preview must mount disks through claims
      expression: >-
        variables.kind != 'Pod' || object.spec.?volumes.orValue([]).all(volume,
        has(volume.configMap) || has(volume.downwardAPI) || has(volume.emptyDir) || has(volume.ephemeral) ||
        has(volume.image) || has(volume.persistentVolumeClaim) || has(volume.projected) || has(volume.secret))
    # The controller that binds a claim sets its volumeName.
    - message: a claim of a preview must not choose a volume, so leave out volumeName and selector
      expression: >-
        variables.kind != 'PersistentVolumeClaim' || !has(object.spec.selector) &&
        (object.spec.?volumeName == variables.old.?spec.?volumeName ||
        authorizer.group('').resource('persistentvolumes').check('update').allowed())
    - message: a Service of a preview must have the type ClusterIP, and no externalIPs
      expression: >-
        variables.kind != 'Service' || !has(object.spec.externalIPs) &&
        (object.spec.type == 'ClusterIP' || object.spec.type == 'NodePort' && variables.isController)
    - messageExpression: >-
        'each route of a preview must have a host name with ' + request.namespace + ' before a dot, and a plain path'
      expression: >-
        variables.kind == 'Ingress' ?
        !has(object.spec.defaultBackend) &&
        object.spec.rules.all(rule, rule.?host.orValue('').matches(variables.host) &&
        rule.?http.paths.orValue([]).all(one, one.?path.orValue('').matches('^[-A-Za-z0-9/._~*]*$'))) &&
        object.spec.?tls.orValue([]).all(tls, tls.?hosts.orValue(['']).all(host, host.matches(variables.host))) :
        !variables.kind.endsWith('Route') || size(object.spec.?hostnames.orValue([])) > 0 &&
        object.spec.hostnames.all(host, host.matches(variables.host))
    - message: ci/previews.yaml must list the type of this Middleware
      expression: variables.kind != 'Middleware' || object.spec.all(key, key in variables.middlewares)
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: starter-preview-contents }
spec: { policyName: starter-preview-contents, validationActions: [Deny] }
---
# The rights in the namespace of a preview. An account can pass on no right that it doesn't have.
# Before you add a kind, check that its controller can't be made to act on another namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: starter-preview }
rules:
  - apiGroups: ['']
    resources: [configmaps, events, persistentvolumeclaims, secrets, serviceaccounts, services]
    verbs: &all [get, list, watch, create, update, patch, delete]
  - { apiGroups: [''], resources: [pods, pods/attach, pods/eviction, pods/exec, pods/log], verbs: *all }
  - { apiGroups: [apps], resources: [controllerrevisions, deployments, replicasets, statefulsets], verbs: *all }
  - { apiGroups: [apps], resources: [deployments/scale, replicasets/scale, statefulsets/scale], verbs: *all }
  - { apiGroups: [autoscaling], resources: [horizontalpodautoscalers], verbs: *all }
  - { apiGroups: [batch], resources: [cronjobs, jobs], verbs: *all }
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: *all }
  - { apiGroups: [networking.k8s.io], resources: [ingresses, networkpolicies], verbs: *all }
  - { apiGroups: [policy], resources: [poddisruptionbudgets], verbs: *all }
  - { apiGroups: [rbac.authorization.k8s.io], resources: [rolebindings, roles], verbs: *all }
  - { apiGroups: [gateway.networking.k8s.io], resources: [grpcroutes, httproutes], verbs: *all }
  - { apiGroups: [traefik.io], resources: [middlewares], verbs: *all }
  - { apiGroups: [networking.k8s.aws], resources: [applicationnetworkpolicies], verbs: *all }
  - { apiGroups: [cloud.google.com], resources: [backendconfigs], verbs: *all }
  - apiGroups: [networking.gke.io]
    resources: [fqdnnetworkpolicies, frontendconfigs, gcpbackendpolicies, healthcheckpolicies, managedcertificates]
    verbs: *all
  - apiGroups: ['', discovery.k8s.io]
    resources: [endpointslices, limitranges, resourcequotas]
    verbs: [get, list, watch]
---
# ci-preview creates namespaces, and gives itself those rights in them. RBAC can't limit that by name, so this does.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: starter-previews }
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: ['', rbac.authorization.k8s.io]
        apiVersions: ['*']
        operations: ['*']
        resources: [namespaces, rolebindings]
  matchConditions:
    - name: ci-preview
      expression: request.userInfo.username == 'system:serviceaccount:starter-ci:ci-preview'
  validations:
    - message: the namespace of a preview must be starter-pr- and a number
      expression: >-
        (request.resource.resource == 'namespaces' ? request.name : request.namespace).matches('^starter-pr-[0-9]+$')
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: starter-previews }
spec: { policyName: starter-previews, validationActions: [Deny] }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: ci-preview, namespace: starter-ci }
---
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata:
  name: ci-preview
  namespace: starter-ci
  annotations: { kubernetes.io/service-account.name: ci-preview }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: starter-previews }
rules:
  - { apiGroups: [''], resources: [namespaces], verbs: [get, list, watch, create, patch, delete] }
  - { apiGroups: [rbac.authorization.k8s.io], resources: [rolebindings], verbs: [create] }
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles]
    resourceNames: [starter-preview]
    verbs: [bind]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: starter-previews }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: starter-previews }
subjects: [{ kind: ServiceAccount, name: ci-preview, namespace: starter-ci }]
