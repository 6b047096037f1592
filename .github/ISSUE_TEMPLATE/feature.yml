name: Feature request
description: A need that has no prop or construct
labels: [enhancement]
body:
  - type: textarea
    id: need
    attributes:
      label: What your application needs, and why
      description: A link to its Helm chart or manifests helps.
    validations: { required: true }
  - type: textarea
    id: workaround
    attributes: { label: The patch or YAML that you use today, render: typescript }
