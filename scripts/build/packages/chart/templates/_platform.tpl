{{/* Brings the values for placement and metadata into the types that Kubernetes requires, and reports those it cannot. */}}
{{- define "mindmesh.resolvePlatform" }}
  {{- $v := .Values.resolved }}
  {{- $defaults := .Files.Get "files/defaults.yaml" | fromYaml }}
  {{- range $name := without $v.shipped.platformValues "userId" }}
    {{- include "mindmesh.keepType" (list $ $v $name $name (get $defaults $name)) }}
  {{- end }}
  {{- include "mindmesh.keepType" (list . $v.serviceAccount "annotations" "serviceAccount.annotations" dict) }}
  {{- include "mindmesh.keepStrings" (list . $v.serviceAccount.annotations "serviceAccount.annotations") }}
  {{- range $name := list "nodeSelector" "commonLabels" "commonAnnotations" "podLabels" "podAnnotations" }}
    {{- include "mindmesh.keepStrings" (list $ (get $v $name) $name) }}
  {{- end }}

  {{- /* Services and NetworkPolicies select by these labels. */}}
  {{- range $name := list "commonLabels" "podLabels" }}
    {{- range $label := pick (get $v $name) "app" "type" "app.kubernetes.io/part-of" | keys | sortAlpha }}
      {{- $_ := unset (get $v $name) $label }}
      {{- include "mindmesh.warn" (list $ (printf "%s.%s is ignored, because the chart selects Pods by that label. Use another name." $name $label)) }}
    {{- end }}
  {{- end }}

  {{- range $name := list "tolerations" "topologySpreadConstraints" "imagePullSecrets" "extraEnv" "extraVolumes" "extraVolumeMounts" }}
    {{- $items := list }}
    {{- range $index, $item := get $v $name }}
      {{- if and $item (eq $name "imagePullSecrets") (kindIs "string" $item) }}{{ $item = dict "name" $item }}{{ end }}
      {{- if and $item (kindIs "map" $item) }}
        {{- $items = append $items $item }}
      {{- else if $item }}
        {{- include "mindmesh.warn" (list $ (printf "%s[%d] is ignored, because it is not a map." $name $index)) }}
      {{- end }}
    {{- end }}
    {{- $_ := set $v $name $items }}
  {{- end }}
  {{- range $v.extraEnv }}
    {{- if and (hasKey . "value") (not (kindIs "string" .value)) }}{{ $_ := set . "value" (kindIs "invalid" .value | ternary "" (toJson .value)) }}{{ end }}
  {{- end }}
  {{- /* OpenShift admits only the ids of a namespace's own range, and assigns them to a Pod that has none (0 here). */}}
  {{- $userId := .Capabilities.APIVersions.Has "security.openshift.io/v1" | ternary 0 $v.shipped.pod.securityContext.runAsUser }}
  {{- /* A file gives a float, and --set an integer. */}}
  {{- $given := toJson $v.userId | trimAll `"` }}
  {{- if regexMatch "^[1-9][0-9]{0,9}$" $given }}
    {{- $userId = $given }}
  {{- else if ne $given "null" }}
    {{- include "mindmesh.warn" (list . "userId is ignored, because it is not a number above 0.") }}
  {{- end }}
  {{- $_ := set $v "userId" (int $userId) }}
  {{- $pullSecrets := list }}
  {{- range $index, $item := $v.imagePullSecrets }}
    {{- with $item.name }}
      {{- $pullSecrets = append $pullSecrets (toString .) }}
    {{- else }}
      {{- include "mindmesh.warn" (list $ (printf "imagePullSecrets[%d] is ignored, because it has no name." $index)) }}
    {{- end }}
  {{- end }}
  {{- $_ := set $v "imagePullSecrets" $pullSecrets }}
{{- end }}

{{/* (list $ PARENT KEY PATH DEFAULT): replaces a value that is empty, or has another type than its default. */}}
{{- define "mindmesh.keepType" }}
  {{- $value := get (index . 1) (index . 2) }}
  {{- $kind := kindOf (last .) }}
  {{- if not (and $value (kindIs $kind $value)) }}
    {{- $_ := set (index . 1) (index . 2) (last .) }}
    {{- if $value }}
      {{- include "mindmesh.warn" (list (first .) (printf "%s is ignored, because it is not a %s." (index . 3) (replace "slice" "list" $kind))) }}
    {{- end }}
  {{- end }}
{{- end }}

{{/* (list $ MAP PATH): turns the entries into strings, and removes those that are null, maps or lists. */}}
{{- define "mindmesh.keepStrings" }}
  {{- $root := first . }}
  {{- $map := index . 1 }}
  {{- $path := last . }}
  {{- range $key, $value := $map }}
    {{- if has (kindOf $value) (list "invalid" "map" "slice") }}
      {{- $_ := unset $map $key }}
      {{- if $value }}
        {{- include "mindmesh.warn" (list $root (printf `%s.%s is ignored, because it is not a string. With --set, write each dot of a name as \.` $path $key)) }}
      {{- end }}
    {{- else if not (kindIs "string" $value) }}
      {{- /* toString would write a large number with an exponent. */}}
      {{- $_ := set $map $key (toJson $value) }}
    {{- end }}
  {{- end }}
{{- end }}

{{/* (list $ METADATA): the same with the common labels and annotations, as JSON. Its own take precedence. */}}
{{- define "mindmesh.metadata" }}
  {{- $root := first . }}
  {{- $v := $root.Values.resolved }}
  {{- $metadata := deepCopy (last .) }}
  {{- range $field, $common := dict "labels" $v.commonLabels "annotations" $v.commonAnnotations }}
    {{- $entries := mergeOverwrite dict $common (get $metadata $field | default dict) }}
    {{- include "mindmesh.keepStrings" (list $root $entries $field) }}
    {{- $_ := set $metadata $field $entries }}
    {{- if not $entries }}{{ $_ = unset $metadata $field }}{{ end }}
  {{- end }}
  {{- toJson $metadata }}
{{- end }}

{{/* (list $ OBJECT): the object as YAML, with the labels and annotations that the values give its kind. */}}
{{- define "mindmesh.object" }}
  {{- $object := deepCopy (last .) }}
  {{- if eq $object.kind "ServiceAccount" }}
    {{- $given := (first .).Values.resolved.serviceAccount.annotations }}
    {{- $_ := mergeOverwrite dict $given ($object.metadata.annotations | default dict) | set $object.metadata "annotations" }}
  {{- end }}
  {{- include "mindmesh.metadata" (list (first .) $object.metadata) | fromJson | set $object "metadata" | toYaml }}
{{- end }}

{{/* (list $ LABELS ANNOTATIONS): the metadata of a Pod, as JSON. The arguments take precedence over the values. */}}
{{- define "mindmesh.podMetadata" }}
  {{- $v := (first .).Values.resolved }}
  {{- $labels := mergeOverwrite dict $v.commonLabels $v.podLabels (index . 1) }}
  {{- dict "labels" $labels "annotations" (mergeOverwrite dict $v.podAnnotations (last .)) | toJson }}
{{- end }}

{{/* (list $ LABELS): the fields that place a Pod. LABELS select the Pods of its workload. */}}
{{- define "mindmesh.placement" }}
  {{- $v := (first .).Values.resolved }}
  {{- $selector := dict "matchLabels" (last .) }}
  {{- $acrossMachines := dict "maxSkew" 1 "topologyKey" "kubernetes.io/hostname" "whenUnsatisfiable" "ScheduleAnyway" }}
  {{- $constraints := deepCopy $v.topologySpreadConstraints | default (list $acrossMachines) }}
  {{- range $constraints }}
    {{- if not (kindIs "map" .labelSelector) }}{{ $_ := set . "labelSelector" $selector }}{{ end }}
  {{- end }}
  {{- $fields := dict "topologySpreadConstraints" $constraints }}
  {{- range $name, $value := pick $v "nodeSelector" "tolerations" "affinity" "priorityClassName" }}
    {{- if $value }}{{ $_ := set $fields $name $value }}{{ end }}
  {{- end }}
  {{- toYaml $fields }}
{{- end }}

{{/* (list $ NAMES): the pull Secrets of a Pod as JSON, those of the values and NAMES. Empty if there are none. */}}
{{- define "mindmesh.pullSecrets" }}
  {{- $references := list }}
  {{- range concat (last .) (first .).Values.resolved.imagePullSecrets | compact | uniq }}
    {{- $references = append $references (dict "name" .) }}
  {{- end }}
  {{- with $references }}{{ toJson . }}{{ end }}
{{- end }}
