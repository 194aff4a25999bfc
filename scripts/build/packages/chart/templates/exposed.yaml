{{- include "mindmesh.resolve" . }}
{{- $v := .Values.resolved }}
{{- with $v.expose.address }}
{{- $port := include "mindmesh.exposedPort" $ | int }}
{{- $enrol := add1 $port }}
{{- $type := $v.expose.type | default "LoadBalancer" }}
apiVersion: v1
kind: Service
metadata: {{ include "mindmesh.metadata" (list $ (dict "name" "mindmesh-exposed" "namespace" $v.namespaces.ops "annotations" $v.expose.annotations)) }}
spec:
  type: {{ eq $type "Tailnet" | ternary "ClusterIP" $type }}
  {{- include "mindmesh.loadBalancer" (list "expose" $v.expose $type) | nindent 2 }}
  selector: { app: mindos-orchestrator }
  ports:
    - { name: peers, port: {{ $port }}, targetPort: peers{{ if eq $type "NodePort" }}, nodePort: {{ $port }}{{ end }} }
    - { name: enrol, port: {{ $enrol }}, targetPort: {{ $enrol }}{{ if eq $type "NodePort" }}, nodePort: {{ $enrol }}{{ end }} }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{ include "mindmesh.metadata" (list $ (dict "name" "mindmesh-exposed" "namespace" $v.namespaces.ops)) }}
spec:
  podSelector: { matchLabels: { app: mindos-orchestrator } }
  policyTypes: [Ingress]
  ingress: [{ ports: [{ port: {{ $v.shipped.ports.peers }} }, { port: {{ $enrol }} }] }]
{{- if eq $type "Tailnet" }}
{{- $forwards := dict }}
{{- range list $port $enrol }}{{ $_ := set $forwards (toString .) (dict "TCPForward" (printf "mindmesh-exposed.%s:%d" $v.namespaces.ops .)) }}{{ end }}
---
# tailscaled forwards these ports of its tailnet address to the Service.
apiVersion: v1
kind: ConfigMap
metadata: {{ include "mindmesh.metadata" (list $ (dict "name" "mindmesh-exposed" "namespace" $v.namespaces.border)) }}
data: { serve.json: {{ dict "TCP" $forwards | toJson | quote }} }
{{- end }}
{{- end }}
