# Two Pods: an orchestrator that is also the aggregator, and one with all generals. List this directory under `components` of
# your kustomization, after `staging` or `production`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  # A disruption budget for a single Pod would block every drain.
  - target: { kind: HorizontalPodAutoscaler|PodDisruptionBudget, labelSelector: app.kubernetes.io/part-of=mindmesh }
    path: delete.yaml

  - { target: { kind: Deployment, name: gitlens-aggregator }, path: delete.yaml }
  - { target: { kind: Deployment, name: mindos-orchestrator }, path: orchestrator.yaml }
  - target: { kind: Service, name: gitlens-aggregator }
    patch: |
      - { op: replace, path: /spec/selector/app, value: mindos-orchestrator }
      - { op: replace, path: /spec/ports/0/targetPort, value: webhooks }
  - target: { kind: NetworkPolicy, name: gitlens-aggregator }
    patch: |
      - { op: replace, path: /spec/podSelector/matchLabels/app, value: mindos-orchestrator }
      - { op: replace, path: /spec/ingress/0/ports/0/port, value: webhooks }

  # One general's Deployment is reused for all generals, so that earlier patches still apply.
  - { target: { labelSelector: 'app=llm-general,type!=general-purpose-general' }, path: delete.yaml }
  - { target: { kind: Deployment, name: general-purpose-general }, path: generals.yaml }
  - target: { kind: Service, name: general-purpose-general }
    patch: '[{ "op": "replace", "path": "/spec/selector/type", "value": "generals" }]'
  - target: { name: general-purpose-general }
    patch: |
      - { op: replace, path: /metadata/name, value: generals }
      - { op: replace, path: /metadata/labels/type, value: generals }
