# For a small cluster for testing changes: one Pod per role, with no high availability. List this directory under
# `components` of your kustomization.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { kind: HorizontalPodAutoscaler }
    patch: '[{ "op": "replace", "path": "/spec/minReplicas", "value": 1 }]'
  - target: { kind: PodDisruptionBudget }
    patch: '[{ "op": "replace", "path": "/spec/minAvailable", "value": 0 }]'
