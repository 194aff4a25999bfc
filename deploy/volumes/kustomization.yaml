# Keeps the store of each node on a volume: the Deployments become StatefulSets. List this directory last under `components`
# of your kustomization. For a running mesh, see docs/kubernetes.md#move-to-volumes.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { kind: Deployment, labelSelector: app.kubernetes.io/part-of=mindmesh }
    patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: { name: any }
      spec:
        strategy: null
        template:
          spec:
            securityContext: { fsGroupChangePolicy: OnRootMismatch }
            volumes: [{ name: data, $patch: delete }]
  - target: { kind: Deployment, labelSelector: app.kubernetes.io/part-of=mindmesh }
    patch: |
      - { op: replace, path: /kind, value: StatefulSet }
      - { op: add, path: /spec/serviceName, value: mindmesh-peers }
      # A node may need the records of another one to become ready.
      - { op: add, path: /spec/podManagementPolicy, value: Parallel }
      - op: add
        path: /spec/volumeClaimTemplates
        value:
          - apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: { name: data, labels: { app.kubernetes.io/part-of: mindmesh } }
            spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
  - target: { kind: HorizontalPodAutoscaler, labelSelector: app.kubernetes.io/part-of=mindmesh }
    patch: '[{ "op": "replace", "path": "/spec/scaleTargetRef/kind", "value": "StatefulSet" }]'
