# For a company's proxy and certificate authority (docs/running.md). List this directory under `components` of your
# kustomization, and create what you need of these in the namespaces ops and agents:
#
#     kubectl create secret generic proxy -n ops --from-literal=HTTPS_PROXY=http://proxy.example.com:3128
#     kubectl create configmap authorities -n ops --from-file=ca.pem
#
# Jobs get both from their orchestrator.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [network-policy.yaml]
patches:
  - target: { kind: Deployment|StatefulSet, labelSelector: app.kubernetes.io/part-of=mindmesh }
    patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: { name: any }
      spec:
        template:
          spec:
            containers:
              - name: mindmesh
                envFrom: [{ secretRef: { name: proxy, optional: true } }]
                env: [{ name: SSL_CERT_FILE, value: /etc/authorities/ca.pem }]
                volumeMounts: [{ name: authorities, mountPath: /etc/authorities, readOnly: true }]
            volumes: [{ name: authorities, configMap: { name: authorities, optional: true } }]
