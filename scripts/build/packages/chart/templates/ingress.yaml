{{- include "mindmesh.resolve" . }}
{{- $v := .Values.resolved }}
{{- /* Helm deletes a key that is set to null. */}}
{{- $given := .Values.ingress | default dict }}
{{- if not (hasKey .Values "resources") }}
  {{- /* compat: 0.1.0 stored its defaults, which have neither key, in the release. Each --reuse-values passes them on. */}}
  {{- $given = mergeOverwrite (.Files.Get "files/defaults.yaml" | fromYaml).ingress $given }}
{{- end }}
{{- if and $given.enabled (not $v.org.invite) }}
{{- range $ingress := tpl (.Files.Get "files/ingress.yaml") . | fromYamlArray }}
{{- $key := eq .metadata.name "gitlens-aggregator" | ternary "webhooks" "orchestrator" }}
{{- $host := dig $key false ($given.hosts | default dict) }}
{{- if or (eq (toString $host) "") (not (include "mindmesh.isOff" (list $ $host))) }}
{{- $_ := set (first .spec.rules) "host" $host }}
{{- $_ = mergeOverwrite .metadata.annotations ($given.annotations | default dict) }}
{{- with $given.className }}{{ $_ = set $ingress.spec "ingressClassName" . }}{{ end }}
{{- with $given.tlsSecret | default (include "mindmesh.secretOfKey" (list $ "tls-cert")) }}
  {{- $_ = set $ingress.spec "tls" (list (dict "secretName" . "hosts" (list $host))) }}
{{- end }}
---
{{ include "mindmesh.object" (list $ $ingress) }}
{{- end }}
{{- end }}
{{- end }}
