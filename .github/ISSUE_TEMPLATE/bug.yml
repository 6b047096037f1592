name: Bug
description: Wrong manifests, a misleading error, or a failure on a cluster
labels: [bug]
body:
  - type: textarea
    id: program
    attributes:
      label: The smallest program or manifests that show it
      description: Remove passwords and keys.
      render: typescript
    validations: { required: true }
  - type: textarea
    id: result
    attributes:
      label: What happened, and what you expected
      description: For a database or broker, add the output of `kubectl describe statefulset NAME` and `kubectl logs deployment/NAME-controller`.
    validations: { required: true }
  - type: input
    id: version
    attributes: { label: Version of cdk8s-patterns and language, placeholder: '0.1.0, Python' }
    validations: { required: true }
  - type: input
    id: cluster
    attributes: { label: Kubernetes version and platform, placeholder: 'EKS 1.37 with Cilium, applied by Argo CD' }
