# Made by scripts/generate/deployments.ts: change it with kustomize.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: mindmesh-border
  namespace: border
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: mindmesh-border
spec:
  replicas: 1
  selector:
    matchLabels:
      app: mindmesh-border
  template:
    metadata:
      labels:
        app.kubernetes.io/part-of: mindmesh
        app: mindmesh-border
    spec:
      serviceAccountName: mindmesh
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: mindmesh-border
      containers:
        - name: mindmesh
          image: mindmesh:0.7.0
          args:
            - run
          ports:
            - name: http
              containerPort: 8090
            - name: peers
              containerPort: 7946
          env:
            - name: MINDMESH_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: MINDMESH_CONFIG
              value: /etc/mindmesh/mindmesh.yaml
            - name: MINDMESH_DATA_DIR
              value: /var/lib/mindmesh
            - name: MINDMESH_ROLES
              value: orchestrator
            - name: MINDMESH_SECRET
              valueFrom:
                secretKeyRef:
                  name: mindmesh
                  key: secret
            - name: GITHUB_TOKEN
              valueFrom:
                secretKeyRef:
                  name: github
                  key: token
                  optional: true
          resources:
            requests:
              cpu: 100m
              memory: 256Mi
            limits:
              cpu: 500m
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          startupProbe:
            httpGet:
              path: /health
              port: http
            timeoutSeconds: 10
            periodSeconds: 2
            failureThreshold: 900
          livenessProbe:
            httpGet:
              path: /health
              port: http
            timeoutSeconds: 10
            initialDelaySeconds: 10
            periodSeconds: 30
          readinessProbe:
            httpGet:
              path: /ready
              port: http
            timeoutSeconds: 10
            initialDelaySeconds: 5
            periodSeconds: 10
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - name: data
              mountPath: /var/lib/mindmesh
            - name: tmp
              mountPath: /tmp
            - name: config
              mountPath: /etc/mindmesh
              readOnly: true
      volumes:
        - name: data
          emptyDir: {}
        - name: tmp
          emptyDir: {}
        - name: config
          projected:
            sources:
              - configMap:
                  name: mindmesh
                  items:
                    - key: mindmesh.yaml
                      path: mindmesh.yaml
              - configMap:
                  name: discord-ops-discovery
                  optional: true
                  items:
                    - key: discovery.yml
                      path: discovery.yml
---
apiVersion: v1
kind: Service
metadata:
  name: mindmesh-border
  namespace: border
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: mindmesh-border
spec:
  selector:
    app: mindmesh-border
  ports:
    - name: http
      port: 8090
      targetPort: http
