{{- include "mindmesh.resolve" . }}
{{- $v := .Values.resolved }}
{{- /* The manifests of deploy/ that no value changes, except for their namespaces. */}}
{{- $groups := list "always" }}
{{- if $v.issuer }}{{ $groups = append $groups "org" }}{{ end }}
{{- if $v.readsCluster }}{{ $groups = append $groups "clusterTools" }}{{ end }}
{{- if has "border" $v.parts }}
  {{- $groups = append $groups "tailnet" }}
{{- else if ($v.org.partners | default "" | fromYaml).orgs }}
  {{- $groups = append $groups "loadBalancer" }}
{{- end }}
{{- $partnerService := $v.org.partnerService | default dict }}
{{- $loadBalancer := include "mindmesh.loadBalancer" (list "org.partnerService" $partnerService (has "tailnet" $groups | ternary "Tailnet" "LoadBalancer")) }}
{{- range $group := $groups }}
{{- range tpl ($.Files.Get (print "files/" . ".yaml")) $ | fromYamlArray }}
{{- if and (eq $v.profile "small") (eq .metadata.name "gitlens-aggregator") }}
  {{- $_ := set .spec.podSelector.matchLabels "app" "mindos-orchestrator" }}
  {{- $_ = set (first (first .spec.ingress).ports) "port" "webhooks" }}
{{- end }}
{{- if and (eq $group "loadBalancer") (eq .kind "Service") }}
  {{- $_ := set .metadata "annotations" $partnerService.annotations }}
  {{- $_ = merge .spec (fromYaml $loadBalancer) }}
{{- end }}
{{- if and (eq .kind "ClusterRole") (eq .metadata.name "mindmesh-cluster-reader") }}
  {{- $apiGroups := dig "tools" "kubernetes" "apiGroups" list $v.config.agents | default list }}
  {{- if not (kindIs "slice" $apiGroups) }}{{ $apiGroups = list $apiGroups }}{{ end }}
  {{- range $apiGroups }}
    {{- /* The dot excludes the core group, which has Secrets. */}}
    {{- if not (regexMatch "^[a-z0-9-]+([.][a-z0-9-]+)+$" (toString .)) }}
      {{- fail (printf "tools.kubernetes.apiGroups: %q must be an API group, like cert-manager.io" (toString .)) }}
    {{- end }}
  {{- end }}
  {{- if $apiGroups }}
    {{- $_ := set . "rules" (append .rules (dict "apiGroups" $apiGroups "resources" (list "*") "verbs" (list "get" "list"))) }}
  {{- end }}
{{- end }}
{{- if and (eq $group "clusterTools") (eq .kind "ClusterRoleBinding") (not (has $v.developerAccount (list "" "mindmesh"))) }}
  {{- $_ := set . "subjects" (append .subjects (merge (dict "name" $v.developerAccount) (first .subjects))) }}
{{- end }}
{{- if or (not $v.org.invite) (eq $group "clusterTools") (eq (get .metadata "namespace") $v.namespaces.agents) }}
---
{{ include "mindmesh.object" (list $ .) }}
{{- end }}
{{- end }}
{{- end }}
{{- with $v.agentEgress }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{ include "mindmesh.metadata" (list $ (dict "name" "runs-company" "namespace" $v.namespaces.jobs)) }}
spec: { podSelector: {}, policyTypes: [Egress], egress: {{ toJson . }} }
{{- end }}
