# The volume of each node. Kubernetes refuses changes once the nodes are installed.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components: [../shipped/volumes]
patches:
  - target: { kind: StatefulSet, labelSelector: app.kubernetes.io/part-of=mindmesh }
    patch: |
      - op: replace
        path: /spec/volumeClaimTemplates/0/spec
        value:
          {{storageClass}}
          accessModes: [ReadWriteOnce]
          resources: { requests: { storage: 10Gi } }
