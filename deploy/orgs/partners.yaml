# orgs.yaml, next to mindmesh.yaml. Kubernetes updates the file, and the node reloads it without a restart.
- { op: test, path: /spec/template/spec/volumes/2/name, value: config }
- op: add
  path: /spec/template/spec/volumes/2/projected/sources/-
  value:
    configMap: { name: mindmesh-partners, optional: true, items: [{ key: orgs.yaml, path: orgs.yaml }] }
