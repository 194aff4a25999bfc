{{- include "mindmesh.resolve" . }}
{{- /* `helm template` prints no notes. */}}
{{- range .Values.resolved.warnings }}
# WARNING: {{ . }}
{{- end }}
