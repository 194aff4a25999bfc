# Lets the generals read this cluster (docs/cluster-tools.md). List this directory under `components` of your kustomization.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [rbac.yaml]
patches:
  - target: { kind: Deployment|StatefulSet, labelSelector: app=llm-general }
    patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: { name: any }
      spec:
        template:
          spec:
            automountServiceAccountToken: true
            containers:
              - name: mindmesh
                env: [{ name: MINDMESH_TOOLS_KUBERNETES, value: 'true' }]
