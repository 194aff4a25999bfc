{{/* (list $ TEXT): reports a mistake in the notes and in an annotation. TEXT must not quote a value, which may be secret. */}}
{{- define "mindmesh.warn" }}
  {{- $v := (first .).Values.resolved }}
  {{- $_ := set $v "warnings" (append $v.warnings (last .)) }}
{{- end }}

{{/* Reports the unknown keys that values.schema.json allows, because released installations may have them. */}}
{{- define "mindmesh.reportUnknown" }}
  {{- $v := .Values.resolved }}
  {{- $ofParentCharts := list "global" "enabled" "tags" "exports" }}
  {{- $known := concat (.Files.Get "files/defaults.yaml" | fromYaml | keys) $ofParentCharts }}
  {{- include "mindmesh.reportKeys" (list . "" (omit .Values.AsMap "resolved") $known) }}
  {{- include "mindmesh.reportKeys" (list . "serviceAccount." $v.serviceAccount (list "annotations")) }}
  {{- include "mindmesh.reportKeys" (list . "settings." $v.settings (list "ops" "agents")) }}
  {{- range $part := without $v.parts "border" }}
    {{- include "mindmesh.reportKeys" (list $ (printf "settings.%s." $part) (get ($v.settings | default dict) $part) $v.shipped.sections) }}
  {{- end }}
{{- end }}

{{/* (list $ PREFIX MAP KNOWN) */}}
{{- define "mindmesh.reportKeys" }}
  {{- $root := first . }}
  {{- $prefix := index . 1 }}
  {{- $known := last . }}
  {{- range $key := index . 2 | default dict | keys | sortAlpha }}
    {{- /* By convention, such a key only holds YAML anchors. */}}
    {{- $holdsAnchors := and (not $prefix) (regexMatch "^(x-|[._])" $key) }}
    {{- if not (or (has $key $known) $holdsAnchors) }}
      {{- $name := trunc 64 $key }}
      {{- $fix := "Remove it." }}
      {{- if and (has $key $root.Values.resolved.shipped.sections) (has $prefix (list "" "settings.")) }}
        {{- $fix = "Move it below settings.ops or settings.agents." }}
      {{- else }}
        {{- with include "mindmesh.suggest" (list $name $known) }}{{ $fix = printf "Did you mean %s%s?" $prefix . }}{{ end }}
      {{- end }}
      {{- $effect := regexMatch "^settings[.].+" $prefix | ternary ", so nodes will not start" "" }}
      {{- include "mindmesh.warn" (list $root (printf "%s%s is an unknown value%s. %s" $prefix $name $effect $fix)) }}
    {{- end }}
  {{- end }}
{{- end }}

{{/* (list NAME CANDIDATES): the first candidate that equals NAME, ignoring case, after each has lost at most one letter. */}}
{{- define "mindmesh.suggest" }}
  {{- $typed := include "mindmesh.shorten" (first .) | splitList "\n" }}
  {{- $similar := list }}
  {{- range $candidate := last . | sortAlpha }}
    {{- range include "mindmesh.shorten" $candidate | splitList "\n" }}
      {{- if has . $typed }}{{ $similar = append $similar $candidate }}{{ end }}
    {{- end }}
  {{- end }}
  {{- first $similar | default "" }}
{{- end }}

{{/* NAME: a line with it in lowercase, and one for each way to omit a letter. */}}
{{- define "mindmesh.shorten" }}
  {{- $name := lower . }}
  {{- $name }}
  {{- range until (len $name) }}{{ print "\n" (substr 0 . $name) (substr (add1 . | int) -1 $name) }}{{ end }}
{{- end }}

{{/*
Rejects an org.invite in which `mindmesh join` would find no invite. A node that has joined ignores the text, and
`helm template` cannot see whether it has, so only a first install fails.
*/}}
{{- define "mindmesh.checkInvite" }}
  {{- $v := .Values.resolved }}
  {{- if and $v.org.invite (kindIs "string" $v.org.invite) }}
    {{- /* Removes at least what daemon/credentials/pasted-invite.ts ignores. */}}
    {{- $unwrapped := regexReplaceAll `[\s\p{Z}\p{Cf}\\>|│]+` $v.org.invite "" }}
    {{- if not (regexMatch `(?i)https?://[^#]+(#|%23)[\w-]{43}\.[\w-]{43}` $unwrapped) }}
      {{- $problem := "org.invite is not a complete invite (URL#TOKEN.KEY). Copy it again from the output of `mindmesh org invite`." }}
      {{- if and $v.seesCluster (not (lookup "apps/v1" "StatefulSet" $v.namespaces.agents "generals")) }}{{ fail $problem }}{{ end }}
      {{- include "mindmesh.warn" (list . $problem) }}
    {{- end }}
  {{- end }}
{{- end }}
