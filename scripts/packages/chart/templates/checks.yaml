{{- include "mindmesh.resolve" . }}
{{- $v := .Values.resolved }}
{{- if ne (values $v.namespaces | uniq | len) 4 }}
  {{- fail "the four namespaces keep their Secrets apart, so their names must differ" }}
{{- end }}
{{- if and $v.org.issuer (not $v.issuer.certificate) }}
  {{- fail "org.issuer is not the text of an issuing key: --set-file org.issuer=issuer.json" }}
{{- end }}
{{- if and (or $v.tailnet.authKey $v.org.partners) (not $v.org.issuer) }}
  {{- fail "a tailnet and partners need an organisation: mindmesh org init NAME --dir keys, then --set-file org.issuer=keys/issuer.json" }}
{{- end }}
{{- if and $v.issuer.org $v.liveOrg (ne $v.issuer.org $v.liveOrg) }}
  {{- fail (printf "the nodes belong to %s, and nodes of %s would not get their events. To start anew, uninstall first" $v.liveOrg $v.issuer.org) }}
{{- end }}
{{- if ne (get $v.keys "tls-cert" | empty) (get $v.keys "tls-key" | empty) }}
  {{- fail "TLS needs both keys.tls-cert and keys.tls-key" }}
{{- end }}

{{- $scalable := list }}
{{- range $v.workloads }}{{ $scalable = append $scalable .name }}{{ end }}
{{- range keys $v.replicas $v.resources }}
  {{- if not (has . $scalable) }}{{ fail (printf "the profile %s has no workload %s, only %s" $v.profile . (join ", " $scalable)) }}{{ end }}
{{- end }}

{{- if and $v.volumes.enabled $v.seesCluster (not (lookup "apps/v1" "StatefulSet" $v.namespaces.ops "mindos-orchestrator")) }}
  {{- $classes := list }}
  {{- $wanted := $v.volumes.storageClass }}
  {{- range (lookup "storage.k8s.io/v1" "StorageClass" "" "").items }}
    {{- $classes = append $classes .metadata.name }}
    {{- if eq (dig "annotations" "storageclass.kubernetes.io/is-default-class" "" .metadata) "true" }}{{ $wanted = $wanted | default .metadata.name }}{{ end }}
  {{- end }}
  {{- if not (has $wanted $classes) }}
    {{- fail (printf "the cluster has no StorageClass %s: install a provisioner, or set volumes.storageClass to one of %v. With volumes.enabled=false, a drain can erase all events" ($wanted | default "as its default") $classes) }}
  {{- end }}
{{- end }}

{{- /* In a namespace that existed before, others may have Pods, and Secrets with the names that nodes read. */}}
{{- if .Release.IsInstall }}
  {{- range (lookup "v1" "Pod" $v.namespaces.jobs "").items }}
    {{- if ne (dig "labels" "app.kubernetes.io/managed-by" "" .metadata) "mindmesh" }}
      {{- fail (printf "the quota and the NetworkPolicy of coding agents would apply to the Pod %s: choose another namespaces.jobs" .metadata.name) }}
    {{- end }}
  {{- end }}
  {{- range $workload := $v.workloads }}
    {{- range .secrets }}
      {{- with (lookup "v1" "Secret" (get $v.namespaces $workload.namespace) .secret).metadata }}
        {{- if ne (dig "labels" "app.kubernetes.io/part-of" "" .) "mindmesh" }}
          {{- fail (printf "nodes would read a Secret that is there already. Choose other namespaces, or allow it: kubectl label secret/%s -n %s app.kubernetes.io/part-of=mindmesh" .name .namespace) }}
        {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
