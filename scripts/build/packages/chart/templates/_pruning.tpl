{{/*
(list $ SYNC_OPTIONS): annotations, as JSON, that stop Argo CD and Flux from deleting an object with data when it
disappears from the output of `helm template`. Helm itself needs none, but complete values render the same with it.
*/}}
{{- define "mindmesh.unpruned" }}
  {{- $annotations := dict "argocd.argoproj.io/sync-options" (last .) "kustomize.toolkit.fluxcd.io/prune" "disabled" }}
  {{- $v := (first .).Values.resolved }}
  {{- and $v.seesCluster (not $v.isComplete) | ternary dict $annotations | toJson }}
{{- end }}
