# Makes the Pod a machine of the tailnet, and the node a member of the org, as deploy/orgs does with the others.
apiVersion: apps/v1
kind: Deployment
metadata: { name: mindmesh-border }
spec:
  # Two Pods with the same tailscaled state would conflict.
  strategy: { type: Recreate }
  template:
    spec:
      containers:
        - name: tailscale
          image: ghcr.io/tailscale/tailscale:v1.102.3
          env:
            - { name: TS_AUTHKEY, valueFrom: { secretKeyRef: { name: tailnet, key: auth-key } } }
            # For your own Headscale server: --login-server=URL
            - { name: TS_EXTRA_ARGS, valueFrom: { secretKeyRef: { name: tailnet, key: options, optional: true } } }
            - { name: TS_HOSTNAME, valueFrom: { configMapKeyRef: { name: mindmesh-org, key: name } } }
            - { name: TS_SOCKET, value: /var/run/tailscale/tailscaled.sock }
            # Keeps the machine's own key, so that the auth key is needed only once.
            - { name: TS_KUBE_SECRET, value: tailnet-state }
            - { name: TS_USERSPACE, value: 'false' }
            - { name: TS_AUTH_ONCE, value: 'true' }
            - { name: TS_ENABLE_HEALTH_CHECK, value: 'true' }
          # Ready once it has an address on the tailnet.
          readinessProbe: { httpGet: { path: /healthz, port: 9002 } }
          resources: { requests: { cpu: 20m, memory: 64Mi }, limits: { memory: 256Mi } }
          securityContext: { privileged: true, runAsNonRoot: false, runAsUser: 0, runAsGroup: 0 }
          volumeMounts: [{ name: tailscaled, mountPath: /var/run/tailscale }]
        - name: mindmesh
          env:
            - { name: MINDMESH_ORG, valueFrom: { configMapKeyRef: { name: mindmesh-org, key: name } } }
            - { name: MINDMESH_ORG_KEYS, valueFrom: { configMapKeyRef: { name: mindmesh-org, key: keys } } }
            - { name: MINDMESH_ISSUER_URL, value: 'http://mindos-orchestrator.ops:8090/enrol' }
            - { name: MINDMESH_TAILSCALED, value: /var/run/tailscale/tailscaled.sock }
            # The other orchestrators run coding agents.
            - { name: JOB_HOST, value: 'off' }
          volumeMounts:
            - { name: identity, mountPath: /var/run/secrets/mindmesh, readOnly: true }
            - { name: tailscaled, mountPath: /var/run/tailscale }
      volumes:
        - { name: tailscaled, emptyDir: {} }
        - name: identity
          projected:
            sources: [{ serviceAccountToken: { audience: mindmesh, expirationSeconds: 3600, path: token } }]
        - name: config
          projected:
            sources:
              - configMap: { name: mindmesh, items: [{ key: mindmesh.yaml, path: mindmesh.yaml }] }
              - configMap: { name: mindmesh-partners, optional: true, items: [{ key: orgs.yaml, path: orgs.yaml }] }
