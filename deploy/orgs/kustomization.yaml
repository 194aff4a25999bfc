# kubectl apply -k deploy/orgs: everything in deploy/talos, plus the resources for working with other organisations.
# docs/organisations.md#in-kubernetes lists the commands to run first.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../talos
  - border.yaml
  - token-review.yaml
patches:
  - target: { kind: Deployment, name: mindos-orchestrator }
    path: partners.yaml
  - target: { kind: Deployment, name: mindos-orchestrator }
    path: issuer.yaml
  - target: { kind: Deployment, name: gitlens-aggregator|.+-general }
    path: member.yaml
