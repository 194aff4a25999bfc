{{- include "mindmesh.resolve" . }}
{{- $v := .Values.resolved }}
{{- $unpruned := include "mindmesh.unpruned" (list $ "Prune=false,Delete=false") | fromJson }}
{{- range $part := $v.allParts }}
{{- $name := get $v.namespaces $part }}
{{- $live := lookup "v1" "Namespace" "" $name }}
{{- /* --create-namespace creates the release's namespace after this lookup. One with your Secrets came with them. */}}
{{- $exists := or $live (and $v.seesCluster (eq $name $.Release.Namespace)) (and $v.isComplete (get $v.references $part)) }}
{{- if or (not $exists) (include "mindmesh.owns" (list $ $live)) }}
{{- $level := or (eq $part "border") (and (eq $part "agents") $v.org.invite $v.tailnet.authKey) | empty | ternary "restricted" "privileged" }}
{{- $labels := dict "app.kubernetes.io/part-of" "mindmesh" "pod-security.kubernetes.io/enforce" $level }}
---
apiVersion: v1
kind: Namespace
metadata: {{ include "mindmesh.metadata" (list $ (dict "name" $name "labels" $labels "annotations" $unpruned)) }}
{{- end }}
{{- end }}
