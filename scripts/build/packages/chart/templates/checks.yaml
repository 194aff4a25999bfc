{{- include "mindmesh.resolve" . }}
{{- $v := .Values.resolved }}
{{- if ne (omit $v.namespaces "sandboxes" | values | uniq | len) 4 }}
  {{- fail "namespaces.ops, agents, jobs and border must all differ, because they isolate Secrets from each other" }}
{{- end }}
{{- if and $v.org.issuer (kindIs "string" $v.org.issuer) (not $v.issuer.certificate) }}
  {{- fail "org.issuer is not an issuing key: pass --set-file org.issuer=issuer.json" }}
{{- end }}
{{- if $v.org.invite }}
  {{- if or $v.org.issuer $v.liveOrg }}
    {{- fail "org.invite is for another cluster, but this one has the orchestrators: check the context of kubectl" }}
  {{- end }}
  {{- if $v.expose.address }}
    {{- fail "expose.address is for the home cluster, but this one joins with org.invite: check the context of kubectl" }}
  {{- end }}
  {{- if or (not $v.volumes.enabled) (ne $v.profile "small") (gt (dig "generals" 1 $v.replicas | int) 1) }}
    {{- fail "an invite admits one node, whose key must be on a volume: org.invite requires the profile small, volumes.enabled, and one replica" }}
  {{- end }}
{{- end }}
{{- if $v.expose.address }}
  {{- if has (dig "ops" "org" "requireCredentials" true $v.config | toString | lower) (list "false" "no" "off") }}
    {{- fail "expose.address requires credentials, because the mesh secret alone lets a node claim any role: remove `requireCredentials: false` from settings.ops" }}
  {{- end }}
  {{- if ne (empty $v.tailnet.authKey) (ne (toString $v.expose.type) "Tailnet") }}
    {{- fail "expose.type must be Tailnet with tailnet.authKey, and only then: other clusters must reach the orchestrator on the tailnet, too" }}
  {{- end }}
{{- end }}
{{- if and (or $v.tailnet.authKey $v.org.partners $v.expose.address) (not (or $v.org.issuer $v.org.invite)) }}
  {{- fail "expose.address, tailnet.authKey and org.partners require org.issuer: run mindmesh org init NAME --dir keys, then pass --set-file org.issuer=keys/issuer.json, or set existingSecrets.org.issuer" }}
{{- end }}
{{- if and $v.issuer.org $v.liveOrg (ne $v.issuer.org $v.liveOrg) }}
  {{- fail (printf "the installed nodes belong to the org %s, but org.issuer is for %s, whose nodes would not get their events. To start over, uninstall first" $v.liveOrg $v.issuer.org) }}
{{- end }}

{{- /* Complete values have no kept namespaces to be compared with. */}}
{{- range and $v.isComplete (lookup "apps/v1" "StatefulSet" "" "").items | default list }}
  {{- if and (include "mindmesh.owns" (list $ .)) (not (has .metadata.namespace (values $v.namespaces))) }}
    {{- fail (printf "the values must keep the namespace %s, because the data there cannot be moved. To start over, uninstall first" .metadata.namespace) }}
  {{- end }}
{{- end }}

{{- $scalable := list }}
{{- range $v.workloads }}{{ $scalable = append $scalable .name }}{{ end }}
{{- range keys $v.replicas $v.resources }}
  {{- if not (has . $scalable) }}{{ fail (printf "the profile %s has no workload %s; valid workloads are %s" $v.profile . (join ", " $scalable)) }}{{ end }}
{{- end }}

{{- if and $v.volumes.enabled $v.seesCluster (not (lookup "apps/v1" "StatefulSet" $v.namespaces.ops "mindos-orchestrator")) }}
  {{- $classes := list }}
  {{- $wanted := $v.volumes.storageClass }}
  {{- range (lookup "storage.k8s.io/v1" "StorageClass" "" "").items }}
    {{- $classes = append $classes .metadata.name }}
    {{- if eq (dig "annotations" "storageclass.kubernetes.io/is-default-class" "" .metadata) "true" }}{{ $wanted = $wanted | default .metadata.name }}{{ end }}
  {{- end }}
  {{- if not (has $wanted $classes) }}
    {{- fail (printf "the cluster has no StorageClass %s: install a provisioner, or set volumes.storageClass to one of %v. With volumes.enabled=false, a node drain can erase all events" ($wanted | default "as its default") $classes) }}
  {{- end }}
{{- end }}

{{- /* An existing namespace may contain unrelated Pods, and Secrets with the names that nodes read. */}}
{{- if .Release.IsInstall }}
  {{- range (lookup "v1" "Pod" $v.namespaces.jobs "").items }}
    {{- if ne (dig "labels" "app.kubernetes.io/managed-by" "" .metadata) "mindmesh" }}
      {{- fail (printf "the quota and the NetworkPolicy of coding agents would also apply to the unrelated Pod %s: choose another namespaces.jobs" .metadata.name) }}
    {{- end }}
  {{- end }}
  {{- range $workload := $v.workloads }}
    {{- $references := get $v.references .namespace }}
    {{- $named := list }}
    {{- range $references }}{{ range . }}{{ $named = append $named .name }}{{ end }}{{ end }}
    {{- range .secrets }}
      {{- $isAllowed := or (has .secret $named) (dig .secret .key "" $references) }}
      {{- with (lookup "v1" "Secret" (get $v.namespaces $workload.namespace) .secret).metadata }}
        {{- if not (or $isAllowed (eq (dig "labels" "app.kubernetes.io/part-of" "" .) "mindmesh")) }}
          {{- fail (printf "nodes would read an existing Secret that does not belong to mindmesh. Choose other namespaces, or allow the Secret: kubectl label secret/%s -n %s app.kubernetes.io/part-of=mindmesh" .name .namespace) }}
        {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* (list PATH VALUE): Helm reads each number of a file as a float, which is exact only below 2^53. */}}
{{- define "mindmesh.rejectRounded" }}
  {{- $path := first . }}
  {{- $value := index . 1 }}
  {{- if or (kindIs "map" $value) (kindIs "slice" $value) }}
    {{- range $key, $each := $value }}{{ include "mindmesh.rejectRounded" (list (printf "%s.%v" $path $key) $each) }}{{ end }}
  {{- else if and (kindIs "float64" $value) (ge $value 9007199254740992.0) }}
    {{- fail (printf "Helm has rounded the number in %s: put the number in quotes" $path) }}
  {{- end }}
{{- end }}
{{- include "mindmesh.rejectRounded" (list "settings" $v.settings) }}
