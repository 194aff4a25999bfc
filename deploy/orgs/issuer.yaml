# Orchestrators have the issuing key, which no other Pod can read. They issue credentials to the Pods of these service accounts.
apiVersion: apps/v1
kind: Deployment
metadata: { name: mindos-orchestrator }
spec:
  template:
    spec:
      containers:
        - name: mindmesh
          env:
            - { name: MINDMESH_ORG, valueFrom: { configMapKeyRef: { name: mindmesh-org, key: name } } }
            - { name: MINDMESH_ORG_PODS, value: 'ops/mindmesh=aggregator,agents/mindmesh=general' }
            - { name: MINDMESH_ISSUER_FILE, value: /etc/mindmesh-issuer/issuer.json }
          ports: [{ name: border, containerPort: 7947 }]
          volumeMounts: [{ name: issuer, mountPath: /etc/mindmesh-issuer, readOnly: true }]
      volumes:
        - name: issuer
          # Only the group of the Pod may read it, or the node rejects the key.
          secret: { secretName: mindmesh-issuer, optional: true, defaultMode: 0440 }
