# kubectl apply -k deploy/tailnet: everything in deploy/orgs, and one orchestrator on a Tailscale or Headscale network, where it
# connects to other organisations. scripts/bootstrap-org.sh creates the Secret that it needs.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../orgs
  - namespace.yaml
  - border.yaml
  - border-deployment.yaml
patches:
  - target: { kind: Deployment, name: mindmesh-border }
    path: machine.yaml
  # The node on the tailnet gets a credential, too.
  - patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: { name: mindos-orchestrator, namespace: ops }
      spec:
        template:
          spec:
            containers:
              - name: mindmesh
                env:
                  - name: MINDMESH_ORG_PODS
                    value: ops/mindmesh=aggregator,agents/mindmesh=general,border/mindmesh=orchestrator
  # Partners connect only over the tailnet.
  - patch: |
      $patch: delete
      apiVersion: v1
      kind: Service
      metadata: { name: mindmesh-border, namespace: ops }
  - patch: |
      $patch: delete
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata: { name: mindmesh-border, namespace: ops }

# Every orchestrator may decide about an event, so the one on the tailnet has the same configuration as the others.
replacements:
  - source: { kind: ConfigMap, namespace: ops, name: mindmesh, fieldPath: 'data.[mindmesh.yaml]' }
    targets:
      - select: { kind: ConfigMap, namespace: border, name: mindmesh }
        fieldPaths: ['data.[mindmesh.yaml]']
