# kubectl apply -k deploy/talos. For changes, list this directory under `resources` of your own kustomization and patch it there.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - namespaces.yaml
  - crds/docsruns.yaml
  - crds/coderuns.yaml
  - rbac.yaml
  - config.yaml
  - peers.yaml
  - gitlens-mindos-deployment.yaml
  - llm-generals-deployment.yaml
  - network-policies.yaml
  - priorities.yaml
  - quota.yaml
  - ingress.yaml
