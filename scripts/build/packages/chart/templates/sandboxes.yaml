{{- include "mindmesh.resolve" . }}
{{- $v := .Values.resolved }}
{{- if $v.developerAccount }}
{{- $namespace := $v.namespaces.sandboxes }}
{{- $live := lookup "v1" "Namespace" "" $namespace }}
{{- /* The chart does not label a namespace of somebody else. */}}
{{- if and $live (not (include "mindmesh.owns" (list . $live))) }}
  {{- if ne (dig "metadata" "labels" "pod-security.kubernetes.io/enforce" "" $live) "restricted" }}
    {{- fail (printf "generals could start privileged Pods in the existing namespace %s. Run: kubectl label --overwrite namespace/%s pod-security.kubernetes.io/enforce=restricted" $namespace $namespace) }}
  {{- end }}
  {{- range (lookup "v1" "Pod" $namespace "").items }}
    {{- if ne (dig "labels" "app.kubernetes.io/name" "" .metadata) "mindmesh-sandbox" }}
      {{- fail (printf "generals could run commands in the unrelated Pod %s/%s: choose another settings.agents.sandbox.jobs.namespace" $namespace .metadata.name) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- $objects := tpl (.Files.Get "files/sandboxes.yaml") . | fromYamlArray }}
{{- if ne $v.developerAccount "mindmesh" }}
  {{- $objects = append $objects (dict "apiVersion" "v1" "kind" "ServiceAccount" "metadata" (dict "name" $v.developerAccount "namespace" $v.namespaces.agents)) }}
{{- end }}
{{- range $objects }}
---
{{ include "mindmesh.object" (list $ .) }}
{{- end }}
{{- end }}
