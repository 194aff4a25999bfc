# A Pod exchanges this service account token for a credential from an orchestrator. The token is valid for nothing else.
apiVersion: apps/v1
kind: Deployment
metadata: { name: member }
spec:
  template:
    spec:
      containers:
        - name: mindmesh
          env:
            - { name: MINDMESH_ORG, valueFrom: { configMapKeyRef: { name: mindmesh-org, key: name } } }
            - { name: MINDMESH_ORG_KEYS, valueFrom: { configMapKeyRef: { name: mindmesh-org, key: keys } } }
            - { name: MINDMESH_ISSUER_URL, value: 'http://mindos-orchestrator.ops:8090/enrol' }
          volumeMounts: [{ name: identity, mountPath: /var/run/secrets/mindmesh, readOnly: true }]
      volumes:
        - name: identity
          projected:
            sources: [{ serviceAccountToken: { audience: mindmesh, expirationSeconds: 3600, path: token } }]
