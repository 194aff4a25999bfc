# Made by scripts/generate/deployments.ts: change it with kustomize.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gitlens-aggregator
  namespace: ops
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: gitlens-aggregator
spec:
  selector:
    matchLabels:
      app: gitlens-aggregator
  template:
    metadata:
      labels:
        app.kubernetes.io/part-of: mindmesh
        app: gitlens-aggregator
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
              app: gitlens-aggregator
      containers:
        - name: mindmesh
          image: mindmesh:0.7.0
          args:
            - run
          ports:
            - name: http
              containerPort: 8086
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
              value: aggregator
            - name: MINDOS_URL
              value: http://mindos-orchestrator:8090
            - name: MINDMESH_SECRET
              valueFrom:
                secretKeyRef:
                  name: mindmesh
                  key: secret
            - name: GITHUB_WEBHOOK_SECRET
              valueFrom:
                secretKeyRef:
                  name: github
                  key: webhook-secret
                  optional: true
            - name: ALERTMANAGER_WEBHOOK_SECRET
              valueFrom:
                secretKeyRef:
                  name: alertmanager
                  key: webhook-secret
                  optional: true
            - name: GRAFANA_WEBHOOK_SECRET
              valueFrom:
                secretKeyRef:
                  name: grafana
                  key: webhook-secret
                  optional: true
            - name: GITHUB_TOKEN
              valueFrom:
                secretKeyRef:
                  name: github
                  key: token
                  optional: true
            - name: DISCORD_TOKEN
              valueFrom:
                secretKeyRef:
                  name: discord-ops-secrets
                  key: bot-token
                  optional: true
            - name: MINDMESH_SLACK_TOKEN
              valueFrom:
                secretKeyRef:
                  name: slack
                  key: bot-token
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
  name: gitlens-aggregator
  namespace: ops
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: gitlens-aggregator
spec:
  selector:
    app: gitlens-aggregator
  ports:
    - name: http
      port: 8086
      targetPort: http
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: gitlens-aggregator-hpa
  namespace: ops
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: gitlens-aggregator
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: gitlens-aggregator
  minReplicas: 2
  maxReplicas: 8
  metrics:
    - type: Resource
      resource:
        name: cpu
        target:
          type: Utilization
          averageUtilization: 70
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: gitlens-aggregator
  namespace: ops
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: gitlens-aggregator
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app: gitlens-aggregator
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: mindos-orchestrator
  namespace: ops
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: mindos-orchestrator
spec:
  selector:
    matchLabels:
      app: mindos-orchestrator
  template:
    metadata:
      labels:
        app.kubernetes.io/part-of: mindmesh
        app: mindos-orchestrator
    spec:
      serviceAccountName: mindos-orchestrator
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
              app: mindos-orchestrator
      containers:
        - name: mindmesh
          image: mindmesh:0.7.0
          args:
            - run
          ports:
            - name: http
              containerPort: 8090
            - name: models
              containerPort: 8091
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
            - name: KUBERNETES_NAMESPACE
              value: claude-jobs
            - name: JOB_GATEWAY_PORT
              value: "8091"
            - name: JOB_GATEWAY_URL
              value: http://mindos-orchestrator.ops:8091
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
            - name: OPENAI_API_KEY
              valueFrom:
                secretKeyRef:
                  name: llm-secrets
                  key: openai-api-key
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
            - name: claude-templates-docs
              mountPath: /claude-templates/docs
              readOnly: true
            - name: claude-templates-code
              mountPath: /claude-templates/code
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
        - name: claude-templates-docs
          configMap:
            name: claude-templates-docs
            optional: true
        - name: claude-templates-code
          configMap:
            name: claude-templates-code
            optional: true
---
apiVersion: v1
kind: Service
metadata:
  name: mindos-orchestrator
  namespace: ops
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: mindos-orchestrator
spec:
  selector:
    app: mindos-orchestrator
  ports:
    - name: http
      port: 8090
      targetPort: http
    - name: models
      port: 8091
      targetPort: models
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: mindos-orchestrator-hpa
  namespace: ops
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: mindos-orchestrator
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: mindos-orchestrator
  minReplicas: 2
  maxReplicas: 10
  metrics:
    - type: Resource
      resource:
        name: cpu
        target:
          type: Utilization
          averageUtilization: 70
    - type: Resource
      resource:
        name: memory
        target:
          type: Utilization
          averageUtilization: 80
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: mindos-orchestrator
  namespace: ops
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: mindos-orchestrator
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app: mindos-orchestrator
