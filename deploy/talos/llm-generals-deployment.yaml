# Made by scripts/generate/deployments.ts: change it with kustomize.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: code-review-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: code-review-general
spec:
  selector:
    matchLabels:
      app: llm-general
      type: code-review-general
  template:
    metadata:
      labels:
        app.kubernetes.io/part-of: mindmesh
        app: llm-general
        type: code-review-general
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
              app: llm-general
              type: code-review-general
      containers:
        - name: mindmesh
          image: mindmesh:0.7.0
          args:
            - run
          ports:
            - name: http
              containerPort: 8080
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
              value: general
            - name: GENERAL_TYPE
              value: code-review-general
            - name: SPECIALIZATION
              value: code_review,quality,best_practices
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
  name: code-review-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: code-review-general
spec:
  selector:
    app: llm-general
    type: code-review-general
  ports:
    - name: http
      port: 8080
      targetPort: http
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: code-review-general-hpa
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: code-review-general
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: code-review-general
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
  name: code-review-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: code-review-general
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app: llm-general
      type: code-review-general
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: architecture-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: architecture-general
spec:
  replicas: 2
  selector:
    matchLabels:
      app: llm-general
      type: architecture-general
  template:
    metadata:
      labels:
        app.kubernetes.io/part-of: mindmesh
        app: llm-general
        type: architecture-general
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
              app: llm-general
              type: architecture-general
      containers:
        - name: mindmesh
          image: mindmesh:0.7.0
          args:
            - run
          ports:
            - name: http
              containerPort: 8080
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
              value: general
            - name: GENERAL_TYPE
              value: architecture-general
            - name: SPECIALIZATION
              value: design,architecture,patterns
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
  name: architecture-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: architecture-general
spec:
  selector:
    app: llm-general
    type: architecture-general
  ports:
    - name: http
      port: 8080
      targetPort: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: security-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: security-general
spec:
  replicas: 2
  selector:
    matchLabels:
      app: llm-general
      type: security-general
  template:
    metadata:
      labels:
        app.kubernetes.io/part-of: mindmesh
        app: llm-general
        type: security-general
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
              app: llm-general
              type: security-general
      containers:
        - name: mindmesh
          image: mindmesh:0.7.0
          args:
            - run
          ports:
            - name: http
              containerPort: 8080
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
              value: general
            - name: GENERAL_TYPE
              value: security-general
            - name: SPECIALIZATION
              value: security,vulnerabilities,compliance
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
  name: security-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: security-general
spec:
  selector:
    app: llm-general
    type: security-general
  ports:
    - name: http
      port: 8080
      targetPort: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: deployment-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: deployment-general
spec:
  replicas: 1
  selector:
    matchLabels:
      app: llm-general
      type: deployment-general
  template:
    metadata:
      labels:
        app.kubernetes.io/part-of: mindmesh
        app: llm-general
        type: deployment-general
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
              app: llm-general
              type: deployment-general
      containers:
        - name: mindmesh
          image: mindmesh:0.7.0
          args:
            - run
          ports:
            - name: http
              containerPort: 8080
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
              value: general
            - name: GENERAL_TYPE
              value: deployment-general
            - name: SPECIALIZATION
              value: deployment,release,cicd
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
  name: deployment-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: deployment-general
spec:
  selector:
    app: llm-general
    type: deployment-general
  ports:
    - name: http
      port: 8080
      targetPort: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: quality-assurance-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: quality-assurance-general
spec:
  replicas: 1
  selector:
    matchLabels:
      app: llm-general
      type: quality-assurance-general
  template:
    metadata:
      labels:
        app.kubernetes.io/part-of: mindmesh
        app: llm-general
        type: quality-assurance-general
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
              app: llm-general
              type: quality-assurance-general
      containers:
        - name: mindmesh
          image: mindmesh:0.7.0
          args:
            - run
          ports:
            - name: http
              containerPort: 8080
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
              value: general
            - name: GENERAL_TYPE
              value: quality-assurance-general
            - name: SPECIALIZATION
              value: testing,qa,validation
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
  name: quality-assurance-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: quality-assurance-general
spec:
  selector:
    app: llm-general
    type: quality-assurance-general
  ports:
    - name: http
      port: 8080
      targetPort: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: analytics-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: analytics-general
spec:
  replicas: 1
  selector:
    matchLabels:
      app: llm-general
      type: analytics-general
  template:
    metadata:
      labels:
        app.kubernetes.io/part-of: mindmesh
        app: llm-general
        type: analytics-general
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
              app: llm-general
              type: analytics-general
      containers:
        - name: mindmesh
          image: mindmesh:0.7.0
          args:
            - run
          ports:
            - name: http
              containerPort: 8080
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
              value: general
            - name: GENERAL_TYPE
              value: analytics-general
            - name: SPECIALIZATION
              value: metrics,analysis,insights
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
  name: analytics-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: analytics-general
spec:
  selector:
    app: llm-general
    type: analytics-general
  ports:
    - name: http
      port: 8080
      targetPort: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: documentation-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: documentation-general
spec:
  replicas: 1
  selector:
    matchLabels:
      app: llm-general
      type: documentation-general
  template:
    metadata:
      labels:
        app.kubernetes.io/part-of: mindmesh
        app: llm-general
        type: documentation-general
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
              app: llm-general
              type: documentation-general
      containers:
        - name: mindmesh
          image: mindmesh:0.7.0
          args:
            - run
          ports:
            - name: http
              containerPort: 8080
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
              value: general
            - name: GENERAL_TYPE
              value: documentation-general
            - name: SPECIALIZATION
              value: docs,readme,guides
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
  name: documentation-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: documentation-general
spec:
  selector:
    app: llm-general
    type: documentation-general
  ports:
    - name: http
      port: 8080
      targetPort: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: metrics-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: metrics-general
spec:
  replicas: 1
  selector:
    matchLabels:
      app: llm-general
      type: metrics-general
  template:
    metadata:
      labels:
        app.kubernetes.io/part-of: mindmesh
        app: llm-general
        type: metrics-general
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
              app: llm-general
              type: metrics-general
      containers:
        - name: mindmesh
          image: mindmesh:0.7.0
          args:
            - run
          ports:
            - name: http
              containerPort: 8080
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
              value: general
            - name: GENERAL_TYPE
              value: metrics-general
            - name: SPECIALIZATION
              value: performance,monitoring,observability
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
  name: metrics-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: metrics-general
spec:
  selector:
    app: llm-general
    type: metrics-general
  ports:
    - name: http
      port: 8080
      targetPort: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: triage-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: triage-general
spec:
  replicas: 1
  selector:
    matchLabels:
      app: llm-general
      type: triage-general
  template:
    metadata:
      labels:
        app.kubernetes.io/part-of: mindmesh
        app: llm-general
        type: triage-general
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
              app: llm-general
              type: triage-general
      containers:
        - name: mindmesh
          image: mindmesh:0.7.0
          args:
            - run
          ports:
            - name: http
              containerPort: 8080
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
              value: general
            - name: GENERAL_TYPE
              value: triage-general
            - name: SPECIALIZATION
              value: prioritization,triage,routing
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
  name: triage-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: triage-general
spec:
  selector:
    app: llm-general
    type: triage-general
  ports:
    - name: http
      port: 8080
      targetPort: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: priority-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: priority-general
spec:
  replicas: 1
  selector:
    matchLabels:
      app: llm-general
      type: priority-general
  template:
    metadata:
      labels:
        app.kubernetes.io/part-of: mindmesh
        app: llm-general
        type: priority-general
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
              app: llm-general
              type: priority-general
      containers:
        - name: mindmesh
          image: mindmesh:0.7.0
          args:
            - run
          ports:
            - name: http
              containerPort: 8080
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
              value: general
            - name: GENERAL_TYPE
              value: priority-general
            - name: SPECIALIZATION
              value: urgency,severity,escalation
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
  name: priority-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: priority-general
spec:
  selector:
    app: llm-general
    type: priority-general
  ports:
    - name: http
      port: 8080
      targetPort: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: general-purpose-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: general-purpose-general
spec:
  replicas: 3
  selector:
    matchLabels:
      app: llm-general
      type: general-purpose-general
  template:
    metadata:
      labels:
        app.kubernetes.io/part-of: mindmesh
        app: llm-general
        type: general-purpose-general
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
              app: llm-general
              type: general-purpose-general
      containers:
        - name: mindmesh
          image: mindmesh:0.7.0
          args:
            - run
          ports:
            - name: http
              containerPort: 8080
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
              value: general
            - name: GENERAL_TYPE
              value: general-purpose-general
            - name: SPECIALIZATION
              value: general,multipurpose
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
  name: general-purpose-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: general-purpose-general
spec:
  selector:
    app: llm-general
    type: general-purpose-general
  ports:
    - name: http
      port: 8080
      targetPort: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: product-owner-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: product-owner-general
spec:
  replicas: 1
  selector:
    matchLabels:
      app: llm-general
      type: product-owner-general
  template:
    metadata:
      labels:
        app.kubernetes.io/part-of: mindmesh
        app: llm-general
        type: product-owner-general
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
              app: llm-general
              type: product-owner-general
      containers:
        - name: mindmesh
          image: mindmesh:0.7.0
          args:
            - run
          ports:
            - name: http
              containerPort: 8080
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
              value: general
            - name: GENERAL_TYPE
              value: product-owner-general
            - name: SPECIALIZATION
              value: requirements,clarification,acceptance_criteria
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
  name: product-owner-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: product-owner-general
spec:
  selector:
    app: llm-general
    type: product-owner-general
  ports:
    - name: http
      port: 8080
      targetPort: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: developer-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: developer-general
spec:
  replicas: 1
  selector:
    matchLabels:
      app: llm-general
      type: developer-general
  template:
    metadata:
      labels:
        app.kubernetes.io/part-of: mindmesh
        app: llm-general
        type: developer-general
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
              app: llm-general
              type: developer-general
      containers:
        - name: mindmesh
          image: mindmesh:0.7.0
          args:
            - run
          ports:
            - name: http
              containerPort: 8080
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
              value: general
            - name: GENERAL_TYPE
              value: developer-general
            - name: SPECIALIZATION
              value: code_generation,implementation,tests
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
  name: developer-general
  namespace: agents
  labels:
    app.kubernetes.io/part-of: mindmesh
    app: llm-general
    type: developer-general
spec:
  selector:
    app: llm-general
    type: developer-general
  ports:
    - name: http
      port: 8080
      targetPort: http
