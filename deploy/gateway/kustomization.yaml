# Webhooks come in through a Gateway instead of an Ingress. List this directory under `components` of your kustomization, and name
# your Gateway there.
#
# Orchestrators are not reachable from outside then: use `kubectl port-forward`, or a route of your own on an internal Gateway.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [webhooks.yaml]
patches:
  - patch: |
      $patch: delete
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata: { name: gitlens-aggregator, namespace: ops }
  - patch: |
      $patch: delete
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata: { name: mindos-orchestrator, namespace: ops }
