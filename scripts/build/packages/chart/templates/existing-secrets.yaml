{{- include "mindmesh.resolve" . }}
{{- $v := .Values.resolved }}
{{- /* Checks the Secrets that the values name, and lists them in comments, because `helm template` prints no notes. */}}
{{- if and (kindIs "map" $v.org.issuer) (not (and $v.org.name $v.org.publicKeys)) }}
  {{- fail "existingSecrets.org.issuer requires org.name and org.publicKeys, because the chart cannot read the Secret: copy `org` and `keys` from issuer.json" }}
{{- end }}
{{- if and $v.org.name (not $v.org.issuer) (not $v.org.invite) }}
  {{- fail "org.name describes an issuing key, but none is set: name its Secret in existingSecrets.org.issuer" }}
{{- end }}
{{- if ne (include "mindmesh.secretOfKey" (list . "tls-cert")) (include "mindmesh.secretOfKey" (list . "tls-key")) }}
  {{- fail "TLS requires both keys.tls-cert and keys.tls-key, as two values or in the same existing Secret" }}
{{- end }}

{{- range $part, $references := $v.references }}
  {{- $namespace := get $v.namespaces $part }}
  {{- range $secret, $fields := $references }}
    {{- range $field, $reference := $fields }}
      {{- if and (hasKey $v.shipped.secretTypes $secret) (ne .key $field) }}
        {{- fail (printf "%s.key must be %s, in a Secret of type %s" .path $field (get $v.shipped.secretTypes $secret)) }}
      {{- end }}
      {{- if hasKey (get $v.secrets $part) .name }}
        {{- fail (printf "%s names the Secret %s/%s, which the chart would overwrite with other values: give your Secret another name" .path $namespace .name) }}
      {{- end }}
      {{- $live := lookup "v1" "Secret" $namespace .name }}
      {{- if include "mindmesh.wouldDelete" (list $ $live) }}
        {{- fail (printf "%s names a Secret of this release, which the upgrade would delete. Name a copy, or keep it: kubectl annotate secret/%s -n %s helm.sh/resource-policy=keep" .path .name $namespace) }}
      {{- end }}

      {{- /* A value moves to a Secret, and the upgrade deletes the chart's copy. An invite is of no use by then. */}}
      {{- $own := lookup "v1" "Secret" $namespace $secret }}
      {{- $before := and (ne $secret "mindmesh-invite") (include "mindmesh.wouldDelete" (list $ $own)) (dig "data" $field "" $own) }}
      {{- $after := dig "data" .key "" $live | b64dec | trim }}
      {{- $read := printf "kubectl get secret/%s -n %s -o jsonpath='{.data.%s}' | base64 -d" $secret $namespace (replace "." "\\." $field) }}
      {{- if and $before (not $after) }}
        {{- fail (printf "%s: the Secret %s/%s has no key %s, and the upgrade would delete the chart's copy. Store it there first: %s" .path $namespace .name .key $read) }}
      {{- else if and $before (eq $secret "mindmesh") (ne (b64dec $before | trim) $after) }}
        {{- fail (printf "%s: the Secret %s/%s has another mesh secret than the running nodes, which would reject the new ones. Store theirs in it: %s" .path $namespace .name $read) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}

{{- with include "mindmesh.requiredSecrets" . }}
# The chart does not create these Secrets (docs/kubernetes.md#install-with-argo-cd-or-flux):
{{- range splitList "\n" . }}
# {{ . }}
{{- end }}
{{- end }}
