{{- include "mindmesh.resolve" . }}
{{- $v := .Values.resolved }}
{{- $annotations := dict }}
{{- with $v.warnings }}{{ $_ := set $annotations "mindmesh.dev/warnings" (join " " .) }}{{ end }}
{{- range $part, $config := $v.config }}
{{- $namespace := get $v.namespaces $part }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{ include "mindmesh.metadata" (list $ (dict "name" "mindmesh" "namespace" $namespace "annotations" $annotations)) }}
data:
  mindmesh.yaml: | {{- toYaml $config | nindent 4 }}
{{- with $v.issuer }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{ include "mindmesh.metadata" (list $ (dict "name" "mindmesh-org" "namespace" $namespace)) }}
data: { name: {{ .org | quote }}, keys: {{ join "," .keys | quote }} }
{{- end }}
{{- if and $v.org.partners (ne $part "agents") }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{ include "mindmesh.metadata" (list $ (dict "name" "mindmesh-partners" "namespace" $namespace)) }}
data: { orgs.yaml: {{ toJson $v.org.partners }} }
{{- end }}
{{- end }}
{{- with and (has "ops" $v.parts) $v.definitions }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{ include "mindmesh.metadata" (list $ (dict "name" "mindmesh-definitions" "namespace" $v.namespaces.ops)) }}
data: {{ toJson . }}
{{- end }}
{{- with $v.generals }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{ include "mindmesh.metadata" (list $ (dict "name" "mindmesh-generals" "namespace" $v.namespaces.agents)) }}
data:
  {{- range $general, $files := . }}
  {{- range $file, $text := $files }}
  {{ print $general "/" $file | replace "/" "__" }}: {{ toJson $text }}
  {{- end }}
  {{- end }}
{{- end }}
