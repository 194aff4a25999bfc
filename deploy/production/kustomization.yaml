# For production: tolerates the loss of a node or a zone, and has capacity for bursts. List this directory under `components`
# of your kustomization.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { kind: HorizontalPodAutoscaler, namespace: ops }
    patch: '[{ "op": "replace", "path": "/spec/minReplicas", "value": 3 }]'
  - target: { kind: Deployment, namespace: ops }
    patch: |
      - op: add
        path: /spec/template/spec/topologySpreadConstraints/-
        value:
          maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app.kubernetes.io/part-of: mindmesh } }
      - op: replace
        path: /spec/template/spec/containers/0/resources/limits
        value: { cpu: '2', memory: 1Gi }
