{{/* (list $ TEXT): reports a mistake in the notes, a comment and an annotation. TEXT must not quote a value, which may be secret. */}}
{{- define "mindmesh.warn" }}
  {{- $v := (first .).Values.resolved }}
  {{- /* A line break in the name of a key would end the comment. */}}
  {{- $_ := regexReplaceAll `[\p{C}\p{Z}]` (last .) " " | append $v.warnings | set $v "warnings" }}
{{- end }}

{{/* Reports the unknown keys that values.schema.json allows, such as a misspelt one. */}}
{{- define "mindmesh.reportUnknown" }}
  {{- $v := .Values.resolved }}
  {{- $ofParentCharts := list "global" "enabled" "tags" "exports" }}
  {{- $known := concat (.Files.Get "files/defaults.yaml" | fromYaml | keys) $ofParentCharts }}
  {{- include "mindmesh.reportKeys" (list . "" (omit .Values.AsMap "resolved") $known) }}
  {{- include "mindmesh.reportKeys" (list . "serviceAccount." $v.serviceAccount (list "annotations")) }}
  {{- include "mindmesh.reportKeys" (list . "settings." $v.settings (list "shared" "ops" "agents")) }}
  {{- range $part := prepend (without $v.parts "border") "shared" }}
    {{- include "mindmesh.reportSettings" (list $ (print "settings." $part) (get ($v.settings | default dict) $part) $v.shipped.settings) }}
  {{- end }}
{{- end }}

{{/* (list $ PATH VALUE SHAPE): reports unknown keys of the configuration at any depth. chart-files.ts defines SHAPE. */}}
{{- define "mindmesh.reportSettings" }}
  {{- $root := first . }}
  {{- $path := index . 1 }}
  {{- $value := index . 2 }}
  {{- $shape := last . }}
  {{- if and $shape.fields (kindIs "map" $value) }}
    {{- include "mindmesh.reportKeys" (list $root (print $path ".") $value (keys $shape.fields)) }}
    {{- range $key, $child := $value }}
      {{- with get $shape.fields $key }}{{ include "mindmesh.reportSettings" (list $root (print $path "." $key) $child .) }}{{ end }}
    {{- end }}
  {{- else if and $shape.entries (kindIs "map" $value) }}
    {{- range $key, $child := $value }}{{ include "mindmesh.reportSettings" (list $root (print $path "." $key) $child $shape.entries) }}{{ end }}
  {{- else if and $shape.items (kindIs "slice" $value) }}
    {{- range $index, $child := $value }}{{ include "mindmesh.reportSettings" (list $root (printf "%s[%d]" $path $index) $child $shape.items) }}{{ end }}
  {{- end }}
{{- end }}

{{/* Reports the entries of `keys` and `existingSecrets.keys` that no Pod gets. */}}
{{- define "mindmesh.reportUnusedKeys" }}
  {{- $v := .Values.resolved }}
  {{- range $name, $key := $v.keys }}
    {{- if and $key (not (has $name $v.usedKeys)) }}
      {{- $prefix := kindIs "map" $key | ternary "existingSecrets.keys." "keys." }}
      {{- $fix := printf "Refer to it as { file: keys/%s }, or remove it." $name }}
      {{- if $.Release.IsUpgrade }}{{ $fix = "If this upgrade dropped your settings, pass --values again." }}{{ end }}
      {{- with include "mindmesh.suggest" (list $name (without (keys $v.shipped.keys) $name)) }}
        {{- $fix = printf "Did you mean %s%s?" $prefix . }}
      {{- end }}
      {{- include "mindmesh.warn" (list $ (printf "%s%s is unused, because no setting refers to it. %s" $prefix $name $fix)) }}
    {{- end }}
  {{- end }}
{{- end }}

{{/* Reports empty values that Kubernetes reads as "any". They may be intended, so they are not errors. */}}
{{- define "mindmesh.reportEmpty" }}
  {{- $v := .Values.resolved }}
  {{- if regexMatch `:(null|"")|"(to|ports)":\[\]` (toJson ($v.agentEgress | default list)) }}
    {{- include "mindmesh.warn" (list . "agentEgress has a key without a value, which Kubernetes reads as any address or port. Set a value, or delete the key.") }}
  {{- end }}
  {{- $ingress := $v.ingress | default dict }}
  {{- range $key, $host := $ingress.hosts }}
    {{- if and (eq (toString $host) "") (dig "enabled" true $ingress) (not $v.org.invite) }}
      {{- include "mindmesh.warn" (list $ (printf "ingress.hosts.%s is empty, so its Ingress matches every host name. Set a name, or off." $key)) }}
    {{- end }}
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
      {{- if and (hasKey $root.Values.resolved.shipped.settings.fields $key) (has $prefix (list "" "settings.")) }}
        {{- $fix = "Move it below settings.shared, settings.ops or settings.agents." }}
      {{- else }}
        {{- with include "mindmesh.suggest" (list $name $known) }}{{ $fix = printf "Did you mean %s%s?" $prefix . }}{{ end }}
      {{- end }}
      {{- $effect := regexMatch "^settings[.].+" $prefix | ternary ", so nodes will not start" "" }}
      {{- $problem := printf "%s%s is an unknown value%s. %s" $prefix $name $effect $fix }}
      {{- /* Helm would replace the running Pods, and show no notes after its timeout. */}}
      {{- if and $effect $root.Values.resolved.hasShared }}{{ fail $problem }}{{ end }}
      {{- include "mindmesh.warn" (list $root $problem) }}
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
    {{- /* Removes at least what daemon/adapters/credentials/pasted-invite.ts ignores. */}}
    {{- $unwrapped := regexReplaceAll `[\s\p{Z}\p{Cf}\\>|│]+` $v.org.invite "" }}
    {{- if not (regexMatch `(?i)https?://[^#]+(#|%23)[\w-]{43}\.[\w-]{43}` $unwrapped) }}
      {{- $problem := "org.invite is not a complete invite (URL#TOKEN.KEY). Copy it again from the output of `mindmesh org invite`." }}
      {{- if and $v.seesCluster (not (lookup "apps/v1" "StatefulSet" $v.namespaces.agents "generals")) }}{{ fail $problem }}{{ end }}
      {{- include "mindmesh.warn" (list . $problem) }}
    {{- end }}
  {{- end }}
{{- end }}

{{/* Checks expose.address, for which values.schema.json could only print a pattern. */}}
{{- define "mindmesh.checkAddress" }}
  {{- $v := .Values.resolved }}
  {{- with $v.expose.address }}
    {{- if not (and (kindIs "string" .) (regexMatch $v.shipped.addressPattern .)) }}
      {{- fail "expose.address is not an address: write HOST or HOST:PORT, like mesh.example.org:30946, without a scheme or path" }}
    {{- else if has (splitList ":" . | first | lower) (concat $v.shipped.words.on $v.shipped.words.off) }}
      {{- include "mindmesh.warn" (list $ "expose.address is read as a host name, not as a switch. Write HOST or HOST:PORT, or off.") }}
    {{- end }}
    {{- $port := include "mindmesh.exposedPort" $ | int }}
    {{- /* Not an error, because a cluster may have another range. */}}
    {{- if and (eq (toString $v.expose.type) "NodePort") (or (lt $port 30000) (gt $port 32766)) }}
      {{- include "mindmesh.warn" (list $ "expose.address needs its port and the next one as node ports, which Kubernetes allows only from 30000 to 32767 by default. Use a port from 30000 to 32766, unless your cluster has another range.") }}
    {{- end }}
  {{- end }}
{{- end }}
