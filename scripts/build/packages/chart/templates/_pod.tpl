{{/* (list $ WORKLOAD): the Pod of a node. Parts that no value changes come from the manifests in deploy/. */}}
{{- define "mindmesh.pod" }}
{{- $root := first . }}
{{- $w := last . }}
{{- $v := $root.Values.resolved }}
{{- $secrets := get $v.secrets $w.namespace }}
{{- $keys := get $secrets "mindmesh-keys" | default dict }}
{{- $references := get $v.references $w.namespace }}
{{- $existingKeys := get $references "mindmesh-keys" | default dict }}
{{- $isIssuer := and $v.issuer (eq $w.name "mindos-orchestrator") }}
{{- /* Also without files, so that deleting the last one removes its general. */}}
{{- $appliesSet := and (eq $w.name "mindos-orchestrator") (or $v.definitions $v.config.ops.definitions) }}
{{- $isMember := and $v.issuer (not $isIssuer) }}
{{- $isBorder := eq $w.namespace "border" }}
{{- $runKinds := and $w.hasTemplates $v.shipped.runKinds | default list }}
{{- $startsSandboxes := and $v.developerAccount (has $w.name (list "generals" $v.shipped.developer.name)) }}
serviceAccountName: {{ and $startsSandboxes $v.developerAccount | default $w.serviceAccount }}
{{- if or $startsSandboxes (and $v.readsCluster (eq $w.role "general")) }}
automountServiceAccountToken: true
{{- end }}
{{ omit $v.shipped.pod "securityContext" | toYaml }}
{{- $ids := and $v.userId (dict "runAsUser" $v.userId "runAsGroup" $v.userId "fsGroup" $v.userId) | default dict }}
securityContext: {{- merge $ids (omit $v.shipped.pod.securityContext "runAsUser" "runAsGroup" "fsGroup") | toYaml | nindent 2 }}
  {{- if $v.volumes.enabled }}
  fsGroupChangePolicy: OnRootMismatch
  {{- end }}
{{- with include "mindmesh.pullSecrets" (list $root (list (include "mindmesh.secretOfKey" (list $root "registry-auth")))) }}
imagePullSecrets: {{ . }}
{{- end }}
{{ include "mindmesh.placement" (list $root $w.labels) }}
{{- if and $isIssuer (hasKey $references "mindmesh-issuer") }}
initContainers:
  - {{ include "mindmesh.issuerCheck" $root | fromYaml | toJson }}
{{- end }}
containers:
  - name: mindmesh
    image: {{ $v.image | quote }}
    args: [run]
    {{- omit $v.shipped.container "resources" | toYaml | nindent 4 }}
    resources: {{ mergeOverwrite (deepCopy $v.shipped.container.resources) (dig "resources" dict $w) (dig $w.name dict $v.resources) | toJson }}
    ports:
      - { name: http, containerPort: {{ get $v.shipped.ports $w.role }} }
      {{- with $w.models }}
      - { name: models, containerPort: {{ . }} }
      {{- end }}
      - { name: peers, containerPort: {{ $v.shipped.ports.peers }} }
      {{- if $w.takesWebhooks }}
      - { name: webhooks, containerPort: {{ $v.shipped.ports.aggregator }} }
      {{- end }}
      {{- if $isIssuer }}
      - { name: border, containerPort: {{ $v.shipped.ports.border }} }
      {{- end }}
    {{- if hasKey $secrets "mindmesh-proxy" }}
    envFrom: [{ secretRef: { name: mindmesh-proxy } }]
    {{- end }}
    env:
      {{- if not $v.org.invite }}
      - { name: MINDMESH_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
      {{- end }}
      - { name: MINDMESH_CONFIG, value: /etc/mindmesh/mindmesh.yaml }
      - { name: MINDMESH_DATA_DIR, value: /var/lib/mindmesh }
      - { name: MINDMESH_ROLES, value: '{{ if $w.takesWebhooks }}aggregator,{{ end }}{{ $w.role }}' }
      {{- range $name, $value := omit $w.env "KUBERNETES_NAMESPACE" "JOB_GATEWAY_URL" }}
      - { name: {{ $name }}, value: {{ quote $value }} }
      {{- end }}
      {{- with $w.models }}
      - { name: KUBERNETES_NAMESPACE, value: {{ $v.namespaces.jobs }} }
      - { name: JOB_GATEWAY_URL, value: 'http://mindos-orchestrator.{{ $v.namespaces.ops }}:{{ . }}' }
      {{- end }}
      {{- if not $v.org.invite }}
      - { name: MINDMESH_SECRET, valueFrom: {{ include "mindmesh.valueFrom" (list $references (dict "name" "mindmesh" "key" "secret")) }} }
      {{- end }}
      {{- range $w.secrets }}
      - { name: {{ .variable }}, valueFrom: {{ include "mindmesh.valueFrom" (list $references (dict "name" .secret "key" .key "optional" true)) }} }
      {{- end }}
      {{- range $variable, $reference := get $references "mindmesh-proxy" | default dict }}
      - { name: {{ $variable }}, valueFrom: { secretKeyRef: {{ pick $reference "name" "key" | toJson }} } }
      {{- end }}
      {{- if or (hasKey $keys "ca-certificates") (hasKey $existingKeys "ca-certificates") }}
      - { name: NODE_EXTRA_CA_CERTS, value: /etc/mindmesh/keys/ca-certificates }
      {{- end }}
      {{- if or (hasKey $keys "npmrc") (hasKey $existingKeys "npmrc") }}
      - { name: npm_config_userconfig, value: /etc/mindmesh/keys/npmrc }
      {{- end }}
      {{- if $appliesSet }}
      - { name: MINDMESH_DEFINITIONS_DIR, value: /etc/mindmesh-definitions }
      {{- end }}
      {{- if $v.issuer }}
      - { name: MINDMESH_ORG, valueFrom: { configMapKeyRef: { name: mindmesh-org, key: name } } }
      {{- end }}
      {{- if $isIssuer }}
      {{- with $v.expose.address }}
      - { name: MINDMESH_EXPOSE, value: {{ quote . }} }
      {{- end }}
      - { name: MINDMESH_ISSUER_FILE, value: /etc/mindmesh-issuer/{{ dig "mindmesh-issuer" "issuer.json" "key" "issuer.json" $references }} }
      - name: MINDMESH_ORG_PODS
        value: {{ $v.namespaces.ops }}/mindmesh=aggregator,{{ $v.namespaces.agents }}/mindmesh=general
          {{- if $v.tailnet.authKey }},{{ $v.namespaces.border }}/mindmesh=orchestrator{{ end }}
          {{- if not (has $v.developerAccount (list "" "mindmesh")) }},{{ $v.namespaces.agents }}/{{ $v.developerAccount }}=general{{ end }}
      {{- else if $isMember }}
      - { name: MINDMESH_ORG_KEYS, valueFrom: { configMapKeyRef: { name: mindmesh-org, key: keys } } }
      - { name: MINDMESH_ISSUER_URL, value: 'http://mindos-orchestrator.{{ $v.namespaces.ops }}:{{ $v.shipped.ports.orchestrator }}/enrol' }
      {{- end }}
      {{- if $isBorder }}
      - { name: MINDMESH_TAILSCALED, value: /var/run/tailscale/tailscaled.sock }
      - { name: JOB_HOST, value: 'off' }
      {{- end }}
      {{- if ne $v.userId 1000 }}
      {{- /* The image has no account for this user. */}}
      - { name: HOME, value: /home/agent }
      {{- end }}
      {{- range $v.extraEnv }}
      - {{ toJson . }}
      {{- end }}
    volumeMounts:
      - { name: data, mountPath: /var/lib/mindmesh }
      - { name: tmp, mountPath: /tmp }
      - { name: config, mountPath: /etc/mindmesh, readOnly: true }
      {{- if $appliesSet }}
      - { name: mindmesh-definitions, mountPath: /etc/mindmesh-definitions, readOnly: true }
      {{- end }}
      {{- range $v.extraVolumeMounts }}
      - {{ toJson . }}
      {{- end }}
      {{- range $runKinds }}
      - { name: claude-templates-{{ . }}, mountPath: /claude-templates/{{ . }}, readOnly: true }
      {{- end }}
      {{- if $isIssuer }}
      - { name: issuer, mountPath: /etc/mindmesh-issuer, readOnly: true }
      {{- else if $isMember }}
      - { name: identity, mountPath: /var/run/secrets/mindmesh, readOnly: true }
      {{- end }}
  {{- if $isBorder }}
      - { name: tailscaled, mountPath: /var/run/tailscale }
  {{- $tailscale := deepCopy $v.shipped.tailscale }}
  {{- if $v.expose.address }}
    {{- $_ := set $tailscale "env" (append $tailscale.env (dict "name" "TS_SERVE_CONFIG" "value" "/etc/tailscale-serve/serve.json")) }}
    {{- $_ = set $tailscale "volumeMounts" (append $tailscale.volumeMounts (dict "name" "serve" "mountPath" "/etc/tailscale-serve" "readOnly" true)) }}
  {{- end }}
  {{- include "mindmesh.mountAuthKey" (list $root $tailscale) }}
  - {{ toJson $tailscale }}
  {{- end }}
volumes:
  {{- if not $v.volumes.enabled }}
  - { name: data, emptyDir: {} }
  {{- end }}
  - { name: tmp, emptyDir: {} }
  {{- if $appliesSet }}
  - { name: mindmesh-definitions, configMap: { name: mindmesh-definitions, optional: true } }
  {{- end }}
  {{- range $v.extraVolumes }}
  - {{ toJson . }}
  {{- end }}
  - name: config
    projected:
      sources:
        - configMap: { name: mindmesh, items: [{ key: mindmesh.yaml, path: mindmesh.yaml }] }
        {{- if not $isBorder }}
        - configMap: { name: discord-ops-discovery, optional: true, items: [{ key: discovery.yml, path: discovery.yml }] }
        {{- end }}
        {{- if or $isIssuer $isBorder }}
        - configMap: { name: mindmesh-partners, optional: true, items: [{ key: orgs.yaml, path: orgs.yaml }] }
        {{- end }}
        {{- with keys $keys | sortAlpha }}
        - secret:
            name: mindmesh-keys
            items:
              {{- range . }}
              - { key: {{ quote . }}, path: keys/{{ . }}, mode: 288 } # 0440
              {{- end }}
        {{- end }}
        {{- range $key, $reference := $existingKeys }}
        - secret: { name: {{ quote .name }}, items: [{ key: {{ quote .key }}, path: keys/{{ $key }}, mode: 288 }] }
        {{- end }}
        {{- if and $v.generals (eq $w.role "general") }}
        - configMap:
            name: mindmesh-generals
            items:
              {{- range $general, $files := $v.generals }}
              {{- range keys $files | sortAlpha }}
              - { key: {{ print $general "/" . | replace "/" "__" }}, path: generals/{{ $general }}/{{ . }} }
              {{- end }}
              {{- end }}
        {{- end }}
  {{- range $runKinds }}
  - { name: claude-templates-{{ . }}, configMap: { name: claude-templates-{{ . }}, optional: true } }
  {{- end }}
  {{- with dig "tailnet" "auth-key" "" $references }}
  - { name: auth-key, secret: { secretName: {{ quote .name }}, items: [{ key: {{ quote .key }}, path: key }] } }
  {{- end }}
  {{- if and $isIssuer (hasKey $references "mindmesh-issuer") }}
  {{- /* The whole Secret, because revocation lists lie beside the key. */}}
  - { name: issuer, secret: { secretName: {{ quote $v.org.issuer.name }}, defaultMode: 288 } }
  {{- else if $isIssuer }}
  - { name: issuer, secret: { secretName: mindmesh-issuer, optional: true, defaultMode: 288 } } # 0440
  {{- else if $isMember }}
  - name: identity
    projected: { sources: [{ serviceAccountToken: { audience: mindmesh, expirationSeconds: 3600, path: token } }] }
  {{- end }}
  {{- if $isBorder }}
  - { name: tailscaled, emptyDir: {} }
  {{- if $v.expose.address }}
  - { name: serve, configMap: { name: mindmesh-exposed } }
  {{- end }}
  {{- end }}
{{- end }}

{{/* (list $ WORKLOAD): the same Pod in a cluster that joins. It first redeems the invite, unless its volume shows that it has. */}}
{{- define "mindmesh.joinedPod" }}
{{- $pod := include "mindmesh.pod" . | fromYaml }}
{{- $join := omit (first $pod.containers) "ports" "startupProbe" "livenessProbe" "readinessProbe" }}
{{- $v := (first .).Values.resolved }}
{{- $selector := dict "name" "mindmesh-invite" "key" "invite" }}
{{- /* A member must restart after its used invite was deleted. Without both, `join` fails. */}}
{{- if kindIs "map" $v.org.invite }}{{ $selector = set (pick $v.org.invite "name" "key") "optional" true }}{{ end }}
{{- $invite := dict "name" "INVITE" "valueFrom" (dict "secretKeyRef" $selector) }}
{{- $_ := set $join "name" "join" }}
{{- $_ = set $join "args" (list "join" "$(INVITE)") }}
{{- $_ = set $join "env" (append $join.env $invite) }}
{{- $containers := list $join }}
{{- if $v.tailnet.authKey }}
  {{- /* A sidecar, so that it is connected first. The machine's key is on the node's volume. */}}
  {{- $tailscale := omit $v.shipped.tailscale "readinessProbe" }}
  {{- $env := list (dict "name" "TS_KUBE_SECRET" "value" "") (dict "name" "TS_STATE_DIR" "value" "/var/lib/tailscale") }}
  {{- range $tailscale.env }}{{ if not (has .name (list "TS_HOSTNAME" "TS_KUBE_SECRET")) }}{{ $env = append $env . }}{{ end }}{{ end }}
  {{- $_ = set $tailscale "env" $env }}
  {{- $_ = set $tailscale "restartPolicy" "Always" }}
  {{- $_ = set $tailscale "startupProbe" (merge (dict "periodSeconds" 2 "failureThreshold" 150) $v.shipped.tailscale.readinessProbe) }}
  {{- $_ = set $tailscale "volumeMounts" (list (dict "name" "data" "mountPath" "/var/lib/tailscale" "subPath" "tailscale")) }}
  {{- include "mindmesh.mountAuthKey" (list (first .) $tailscale) }}
  {{- $containers = prepend $containers $tailscale }}
{{- end }}
{{ set $pod "initContainers" $containers | toYaml }}
{{- end }}
