# What all environments of {{org}} have. To meet partners without a tailnet, take ../shipped/orgs instead.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../shipped/tailnet]
# images: [{ name: mindmesh, newName: registry.example.org/mindmesh }]
patches:
  - path: settings.yaml
  # Your host names. keys/tls-cert and keys/tls-key add TLS.
  # - target: { kind: Ingress, name: gitlens-aggregator }
  #   patch: '[{ "op": "replace", "path": "/spec/rules/0/host", "value": "webhooks.example.org" }]'
  # - target: { kind: Ingress, name: mindos-orchestrator }
  #   patch: '[{ "op": "replace", "path": "/spec/rules/0/host", "value": "mindmesh.example.org" }]'
  # The class of your Ingress controller: kubectl get ingressclasses
  - target: { kind: Ingress }
    patch: '[{ "op": "add", "path": "/spec/ingressClassName", "value": "nginx" }]'

# Every orchestrator may decide about an event, so the one on the tailnet has the same configuration as the others.
replacements:
  - source: { kind: ConfigMap, namespace: ops, name: mindmesh, fieldPath: 'data.[mindmesh.yaml]' }
    targets:
      - select: { kind: ConfigMap, namespace: border, name: mindmesh }
        fieldPaths: ['data.[mindmesh.yaml]']
