{{- include "mindmesh.resolve" . }}
{{- $v := .Values.resolved }}
{{- range $part, $secrets := $v.secrets }}
{{- range $name, $fields := $secrets }}
---
apiVersion: v1
kind: Secret
metadata: {{ include "mindmesh.metadata" (list $ (dict "name" $name "namespace" (get $v.namespaces $part))) }}
type: {{ get $v.shipped.secretTypes $name | default "Opaque" }}
data:
  {{- range $field, $text := $fields }}
  {{ $field | quote }}: {{ b64enc $text | quote }}
  {{- end }}
{{- end }}
{{- end }}
{{- if has "border" $v.parts }}
---
# tailscaled would create it, but then it would outlive the release.
apiVersion: v1
kind: Secret
metadata: {{ include "mindmesh.metadata" (list $ (dict "name" "tailnet-state" "namespace" $v.namespaces.border)) }}
{{- end }}
{{- if $v.kept }}
---
apiVersion: v1
kind: Secret
metadata: {{ include "mindmesh.metadata" (list $ (dict "name" (print .Release.Name "-kept-values") "namespace" .Release.Namespace)) }}
data: { values: {{ toJson $v.kept | b64enc }} }
{{- end }}
