{{/*
(list PATH VALUES TYPE): the fields that VALUES add to the spec of a Service, as YAML. Fails for source ranges that would
not restrict anything.
*/}}
{{- define "mindmesh.loadBalancer" }}
  {{- $path := first . }}
  {{- $given := index . 1 }}
  {{- $type := last . }}
  {{- $fields := dict }}
  {{- if hasKey $given "loadBalancerSourceRanges" }}
    {{- $ranges := $given.loadBalancerSourceRanges }}
    {{- $fix := "List networks like 192.0.2.0/24, or 0.0.0.0/0 to allow every address" }}
    {{- if not $ranges }}
      {{- fail (printf "%s.loadBalancerSourceRanges is empty, which Kubernetes would read as every address. %s" $path $fix) }}
    {{- end }}
    {{- $ipv4 := `(25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(\.(25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)){3}/(3[0-2]|[12]?\d)` }}
    {{- $ipv6 := `([0-9a-fA-F]{0,4}:){2,7}[0-9a-fA-F]{0,4}/(12[0-8]|1[01]\d|[1-9]?\d)` }}
    {{- range $index, $range := $ranges }}
      {{- if not (regexMatch (printf "^(%s|%s)$" $ipv4 $ipv6) (toString $range)) }}
        {{- fail (printf "%s.loadBalancerSourceRanges[%d] is not a network. %s" $path $index $fix) }}
      {{- end }}
    {{- end }}
    {{- if eq $type "LoadBalancer" }}
      {{- $_ := set $fields "loadBalancerSourceRanges" $ranges }}
    {{- else if without $ranges "0.0.0.0/0" "::/0" }}
      {{- $guard := eq $type "Tailnet" | ternary "the policy of your tailnet" "your firewall" }}
      {{- fail (printf "%s.loadBalancerSourceRanges restricts only a LoadBalancer, not a %s. Remove it, and restrict the ports in %s. If an upgrade kept it, set it to [0.0.0.0/0]" $path $type $guard) }}
    {{- end }}
  {{- end }}
  {{- with $given.loadBalancerClass }}
    {{- if ne $type "LoadBalancer" }}
      {{- fail (printf "%s.loadBalancerClass applies only to a LoadBalancer, not to a %s. Remove it. If an upgrade kept it, set it to ''" $path $type) }}
    {{- end }}
    {{- $_ := set $fields "loadBalancerClass" . }}
  {{- end }}
  {{- /* Kubernetes rejects it on the ClusterIP Service behind a tailnet. */}}
  {{- if and $given.externalTrafficPolicy (ne $type "Tailnet") }}
    {{- $_ := set $fields "externalTrafficPolicy" $given.externalTrafficPolicy }}
  {{- end }}
  {{- with $fields }}{{ toYaml . }}{{ end }}
{{- end }}

{{/* The port of expose.address. */}}
{{- define "mindmesh.exposedPort" }}
  {{- $v := .Values.resolved }}
  {{- regexFind ":\\d+$" $v.expose.address | trimPrefix ":" | default $v.shipped.ports.exposed | int }}
{{- end }}
