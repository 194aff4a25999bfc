{{/*
Puts each entry of `existingSecrets` in the place of the value that it mirrors. From then on, a secret is either its
text or a reference: {name, key, path}.
*/}}
{{- define "mindmesh.resolveReferences" }}
  {{- $v := .Values.resolved }}
  {{- $existing := $v.existingSecrets | default dict }}
  {{- $sections := dict "" (list $v (pick $existing "secret")) }}
  {{- range list "keys" "org" "tailnet" }}
    {{- $_ := set $sections (print . ".") (list (get $v .) (get $existing . | default dict)) }}
  {{- end }}
  {{- $_ := set $v "namesSecrets" false }}
  {{- range $prefix, $section := $sections }}
    {{- range $name, $reference := last $section }}
      {{- $path := print $prefix $name }}
      {{- if $reference }}
        {{- if not (include "mindmesh.isOff" (list $ (get (first $section) $name))) }}
          {{- fail (printf "%s and existingSecrets.%s are both set: remove one of them. If Helm reuses the earlier values, add --set %s=''" $path $path $path) }}
        {{- end }}
        {{- $_ = set (first $section) $name (dict "name" $reference.name "key" $reference.key "path" (print "existingSecrets." $path)) }}
        {{- $_ = set $v "namesSecrets" true }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}

{{/*
Sets `secrets`, the texts that the chart stores, and `references`, which stand in for others. Both are by namespace, and
by the chart's own names of Secret and field. A namespace gets only the keys that its Pods read.
*/}}
{{- define "mindmesh.resolveSecrets" }}
  {{- $v := .Values.resolved }}
  {{- $live := lookup "v1" "Secret" $v.namespaces.ops "mindmesh" }}
  {{- $meshSecret := coalesce $v.secret (dig "data" "secret" "" $live | b64dec) (and $v.seesCluster (randAlphaNum 64)) }}
  {{- $keyFile := `(?:[fF]ile":"(?:\./)?|tokenFile":"/etc/mindmesh/)keys/[^"]+` }}
  {{- $used := list }}
  {{- $_ := set $v "secrets" dict }}
  {{- $_ = set $v "references" dict }}
  {{- range $part := $v.allParts }}
    {{- $config := get $v.config $part | default dict }}
    {{- $fields := list }}
    {{- $live = lookup "v1" "Secret" (get $v.namespaces $part) "mindmesh" }}
    {{- $joins := and $v.org.invite (eq $part "agents") }}
    {{- if $joins }}
      {{- $fields = append $fields (list "mindmesh-invite" "invite" $v.org.invite) }}
    {{- else if and $config (or $v.secret (not $live) (include "mindmesh.owns" (list $ $live))) }}
      {{- $fields = append $fields (list "mindmesh" "secret" $meshSecret) }}
    {{- end }}
    {{- if eq $part "ops" }}
      {{- $fields = append $fields (list "mindmesh-issuer" "issuer.json" $v.org.issuer) }}
    {{- else if or (eq $part "border") $joins }}
      {{- $fields = append $fields (list "tailnet" "auth-key" $v.tailnet.authKey) }}
      {{- with and (kindIs "string" $v.tailnet.authKey) $v.tailnet.loginServer }}{{ $fields = append $fields (list "tailnet" "options" (print "--login-server=" .)) }}{{ end }}
    {{- end }}
    {{- range $key, $known := $v.shipped.keys }}
      {{- $setting := $config }}
      {{- range splitList "." (get $known "setting") }}{{ $setting = get ($setting | default dict) . }}{{ end }}
      {{- if and (has $part $known.namespaces) (not (regexMatch $keyFile (toJson $setting))) }}
        {{- $fields = append $fields (list $known.secret $known.field (get $v.keys $key)) }}
        {{- $used = append $used $key }}
      {{- end }}
    {{- end }}
    {{- range regexFindAll $keyFile (toJson $config) -1 }}
      {{- $key := base . }}
      {{- if not (get $v.keys $key) }}
        {{- fail (printf "the settings refer to keys/%s: add --set-file keys.%s=FILE, or name a Secret in existingSecrets.keys.%s" $key $key $key) }}
      {{- end }}
      {{- $fields = append $fields (list "mindmesh-keys" $key (get $v.keys $key)) }}
      {{- $used = append $used $key }}
    {{- end }}
    {{- $secrets := dict }}
    {{- $references := dict }}
    {{- range $fields }}
      {{- if kindIs "map" (last .) }}
        {{- $_ = merge $references (dict (first .) (dict (index . 1) (last .))) }}
      {{- else if last . }}
        {{- $_ = merge $secrets (dict (first .) (dict (index . 1) (last . | toString | trim))) }}
      {{- end }}
    {{- end }}
    {{- $_ = set $v.secrets $part $secrets }}
    {{- $_ = set $v.references $part $references }}
  {{- end }}
  {{- $_ = set $v "usedKeys" $used }}
  {{- $_ = set $v "needsMeshSecret" (not (or $meshSecret $v.org.invite)) }}
{{- end }}

{{/* (list $ KEY): the name of the Secret with a predefined key. Empty if the key is not set. */}}
{{- define "mindmesh.secretOfKey" }}
  {{- $v := (first .).Values.resolved }}
  {{- $key := get $v.keys (last .) }}
  {{- if kindIs "map" $key }}{{ $key.name }}{{ else if $key }}{{ (get $v.shipped.keys (last .)).secret }}{{ end }}
{{- end }}

{{/* (list REFERENCES SELECTOR): the `valueFrom` for a field of the chart's Secrets. A Secret that the values name is required. */}}
{{- define "mindmesh.valueFrom" }}
  {{- $selector := last . }}
  {{- with dig $selector.name $selector.key "" (first .) }}{{ $selector = pick . "name" "key" }}{{ end }}
  {{- dict "secretKeyRef" $selector | toJson }}
{{- end }}

{{/* A line for each field of a Secret that the chart reads but does not create. */}}
{{- define "mindmesh.requiredSecrets" }}
  {{- $v := .Values.resolved }}
  {{- $lines := list }}
  {{- range $part, $references := $v.references }}
    {{- $namespace := get $v.namespaces $part }}
    {{- range $fields := $references }}
      {{- range $fields }}
        {{- $isMissing := and $v.seesCluster (not (dig "data" .key "" (lookup "v1" "Secret" $namespace .name))) }}
        {{- $remark := eq .path "existingSecrets.org.invite" | ternary " (until the node has joined)" (ternary " (missing)" "" $isMissing) }}
        {{- $lines = append $lines (printf "Secret %s/%s, key %s: %s%s" $namespace .name .key .path $remark) }}
      {{- end }}
    {{- end }}
    {{- if and $v.needsMeshSecret (has $part $v.parts) }}
      {{- $lines = append $lines (printf "Secret %s/mindmesh, key secret: the mesh secret, unless you set existingSecrets.secret" $namespace) }}
    {{- end }}
  {{- end }}
  {{- $lines | uniq | sortAlpha | join "\n" }}
{{- end }}

{{/* (list $ SECRET): not empty if Helm deletes the Secret when the chart no longer renders it. */}}
{{- define "mindmesh.wouldDelete" }}
  {{- if ne (dig "metadata" "annotations" "helm.sh/resource-policy" "" (last .)) "keep" }}{{ include "mindmesh.owns" . }}{{ end }}
{{- end }}
