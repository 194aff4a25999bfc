{{/*
With `sandbox.jobs.enabled` in the settings of the generals, adds the part `sandboxes`, and completes those settings.
Sets `developerAccount`: where each general has its own Pods, only the developer's may start sandboxes.
*/}}
{{- define "mindmesh.resolveSandboxes" }}
  {{- $v := .Values.resolved }}
  {{- $sandbox := $v.config.agents.sandbox }}
  {{- $jobs := and (kindIs "map" $sandbox) $sandbox.jobs }}
  {{- $_ := set $v "developerAccount" "" }}
  {{- if and (kindIs "map" $jobs) (has ($jobs.enabled | toString | lower) (append $v.shipped.words.on "true")) }}
    {{- $namespace := $jobs.namespace | default (print (trimSuffix "-agents" $v.namespaces.agents | trunc 53) "-sandboxes") | toString }}
    {{- if or (has $namespace (values $v.namespaces)) (eq $namespace .Release.Namespace) }}
      {{- fail (printf "settings.agents.sandbox.jobs.namespace must not be %s, because generals can read the Secrets there" $namespace) }}
    {{- end }}
    {{- $_ = set $jobs "namespace" $namespace }}
    {{- $_ = set $jobs "helperImage" ($jobs.helperImage | default $v.image) }}
    {{- $pullSecrets := prepend $v.imagePullSecrets (include "mindmesh.secretOfKey" (list . "registry-auth")) | compact | uniq }}
    {{- if and $pullSecrets (not (hasKey $jobs "imagePullSecrets")) }}{{ $_ = set $jobs "imagePullSecrets" $pullSecrets }}{{ end }}
    {{- /* A copy, because upgrades keep the other namespaces. */}}
    {{- $_ = set $v "namespaces" (merge (dict "sandboxes" $namespace) $v.namespaces) }}
    {{- $_ = set $v "allParts" (append $v.allParts "sandboxes") }}
    {{- $_ = set $v "developerAccount" (eq $v.profile "full" | ternary $v.shipped.developer.account "mindmesh") }}
  {{- end }}
{{- end }}
