{{/*
(list $ SYNC_OPTIONS): annotations, as JSON, that stop Argo CD and Flux from deleting an object with data when it
disappears from the output of `helm template`. Helm itself sees the cluster, and needs none.
*/}}
{{- define "mindmesh.unpruned" }}
  {{- $annotations := dict "argocd.argoproj.io/sync-options" (last .) "kustomize.toolkit.fluxcd.io/prune" "disabled" }}
  {{- (first .).Values.resolved.seesCluster | ternary dict $annotations | toJson }}
{{- end }}
