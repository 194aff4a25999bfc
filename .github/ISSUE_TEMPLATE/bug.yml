name: Bug report
description: mindmesh does something other than the manual says.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        Report a vulnerability in private, as SECURITY.md describes. Before you paste any output, remove what must not be
        public, such as the names of your repositories and hosts.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: How can we repeat it?
      description: Give the commands, the settings that matter, and the forge and the model that you use.
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Version
      description: Paste the output of `mindmesh version`.
    validations:
      required: true
  - type: dropdown
    id: install
    attributes:
      label: How does mindmesh run?
      options:
        - On a laptop or a server
        - In Kubernetes, from the Helm chart
        - In Kubernetes, from the bootstrap script or the manifests
        - In CI or a git hook, as mindmesh review
    validations:
      required: true
  - type: textarea
    id: output
    attributes:
      label: Output
      description: If a node runs, paste `mindmesh doctor`, and `mindmesh explain` for the event or pull request.
      render: text
