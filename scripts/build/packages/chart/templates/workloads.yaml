{{- include "mindmesh.resolve" . }}
{{- $v := .Values.resolved }}
{{- range $w := $v.workloads }}
{{- $labels := merge (dict "app.kubernetes.io/part-of" "mindmesh") $w.labels }}
{{- $metadata := dict "name" $w.name "namespace" (get $v.namespaces $w.namespace) "labels" $labels }}
{{- $replicas := dig $w.name (dig "scaling" "least" $w.replicas $w) $v.replicas | int }}
{{- $isAutoscaled := and $w.scaling (gt $replicas 0) }}
{{- $secrets := omit (get $v.secrets $w.namespace) "mindmesh-tls" "mindmesh-registry" }}
{{- /* Without volumes, its Pods hold the only copies of the events until their successors have replicated them. */}}
{{- $unpruned := or $v.volumes.enabled (eq $w.namespace "border") | ternary "{}" (include "mindmesh.unpruned" (list $ "Prune=false")) | fromJson }}
---
apiVersion: apps/v1
kind: {{ $v.kind }}
metadata: {{ include "mindmesh.metadata" (list $ (merge (dict "annotations" $unpruned) $metadata)) }}
spec:
  {{- if not $isAutoscaled }}
  replicas: {{ $replicas }}
  {{- end }}
  selector: { matchLabels: {{ toJson $w.labels }} }
  {{- if $v.volumes.enabled }}
  serviceName: mindmesh-peers
  podManagementPolicy: Parallel
  volumeClaimTemplates:
    {{- /* Kubernetes adds apiVersion and kind, so Argo CD would report a difference without them. */}}
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: data, labels: { app.kubernetes.io/part-of: mindmesh } }
      spec:
        {{- with $v.volumes.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: {{ $v.volumes.size }} } }
  {{- else if eq $w.namespace "border" }}
  strategy: { type: Recreate }
  {{- end }}
  template:
    {{- /* Only a changed template restarts Pods. */}}
    {{- $checksum := list (get $v.config $w.namespace) $secrets $v.issuer.keys (and (eq $w.role "general") $v.generals) | toJson | sha256sum }}
    {{- $annotations := dict "mindmesh.dev/checksum" $checksum }}
    {{- if or $v.org.invite (kindIs "map" $v.org.issuer) }}{{ $_ := set $annotations "kubectl.kubernetes.io/default-container" "mindmesh" }}{{ end }}
    {{- if $v.needsMeshSecret }}
      {{- $_ := set $annotations "mindmesh.dev/requires" "The Secret mindmesh with the key secret, which `helm template` cannot generate. Create it, or name another in existingSecrets.secret (docs/kubernetes.md#install-with-argo-cd-or-flux)." }}
    {{- end }}
    metadata: {{ include "mindmesh.podMetadata" (list $ $labels $annotations) }}
    spec: {{- include (empty $v.org.invite | ternary "mindmesh.pod" "mindmesh.joinedPod") (list $ $w) | indent 6 }}
{{- if not $w.isCustom }}
---
apiVersion: v1
kind: Service
metadata: {{ include "mindmesh.metadata" (list $ $metadata) }}
spec:
  selector: {{ toJson $w.labels }}
  ports:
    - { name: http, port: {{ get $v.shipped.ports $w.role }}, targetPort: http }
    {{- with $w.models }}
    - { name: models, port: {{ . }}, targetPort: models }
    {{- end }}
{{- end }}
{{- if $w.takesWebhooks }}
---
apiVersion: v1
kind: Service
metadata: {{ include "mindmesh.metadata" (list $ (merge (dict "name" "gitlens-aggregator" "labels" (dict "app" "gitlens-aggregator")) $metadata)) }}
spec:
  selector: {{ toJson $w.labels }}
  ports: [{ name: http, port: {{ $v.shipped.ports.aggregator }}, targetPort: webhooks }]
{{- end }}
{{- if $isAutoscaled }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {{ include "mindmesh.metadata" (list $ (merge (dict "name" (print $w.name "-hpa")) $metadata)) }}
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: {{ $v.kind }}, name: {{ $w.name }} }
  minReplicas: {{ $replicas }}
  maxReplicas: {{ max $replicas $w.scaling.most }}
  metrics:
    {{- range $name, $percent := pick $w.scaling "cpu" "memory" }}
    - { type: Resource, resource: { name: {{ $name }}, target: { type: Utilization, averageUtilization: {{ $percent }} } } }
    {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{ include "mindmesh.metadata" (list $ $metadata) }}
spec: { minAvailable: {{ sub $replicas 1 | min 1 }}, selector: { matchLabels: {{ toJson $w.labels }} } }
{{- end }}
{{- end }}
{{- range $v.replaced }}
---
{{ include "mindmesh.object" (list $ .) }}
{{- end }}
