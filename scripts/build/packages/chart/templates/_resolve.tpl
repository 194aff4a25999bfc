{{/*
Sets .Values.resolved: the values with their defaults, the values kept from the last upgrade, and derived values. Runs
only once, so that all templates see the same random secret.
*/}}
{{- define "mindmesh.resolve" }}
{{- if not .Values.resolved }}
  {{- $v := deepCopy .Values.AsMap }}
  {{- /* --reuse-values replaces the defaults by those of the earlier chart. */}}
  {{- range $name, $default := .Files.Get "files/defaults.yaml" | fromYaml }}
    {{- if not (hasKey $v $name) }}{{ $_ := set $v $name $default }}{{ end }}
  {{- end }}
  {{- $_ := set .Values "resolved" $v }}
  {{- $_ = set $v "shipped" (.Files.Get "files/shipped.json" | fromJson) }}
  {{- $_ = set $v "seesCluster" (lookup "v1" "Namespace" "" "kube-system" | empty | not) }}
  {{- $_ = set $v "warnings" list }}
  {{- include "mindmesh.resolvePlatform" . }}
  {{- include "mindmesh.resolveReferences" . }}
  {{- /* Values that are written by hand may have only `settings.ops` and `settings.agents`. */}}
  {{- $_ = set $v "hasShared" (and (kindIs "map" $v.settings) (hasKey $v.settings "shared")) }}
  {{- /* With shared settings and named Secrets, values render the same with and without a cluster. */}}
  {{- $_ = set $v "isComplete" (and $v.hasShared $v.namesSecrets) }}
  {{- include "mindmesh.resolveImage" . }}
  {{- include "mindmesh.resolveKept" . }}
  {{- with $v.tailnet.image }}{{ $_ = set $v.shipped.tailscale "image" . }}{{ end }}
  {{- include "mindmesh.resolveSettings" . }}
  {{- include "mindmesh.resolveSandboxes" . }}
  {{- include "mindmesh.resolveSecrets" . }}
  {{- include "mindmesh.resolveWorkloads" . }}
  {{- include "mindmesh.reportUnknown" . }}
  {{- include "mindmesh.reportUnusedKeys" . }}
  {{- include "mindmesh.reportEmpty" . }}
  {{- include "mindmesh.checkInvite" . }}
  {{- include "mindmesh.checkAddress" . }}
{{- end }}
{{- end }}

{{/* (list $ OBJECT): not empty if the object belongs to this release. */}}
{{- define "mindmesh.owns" }}
  {{- $release := (first .).Release }}
  {{- $notes := dig "metadata" "annotations" dict (last .) }}
  {{- if and (eq (get $notes "meta.helm.sh/release-name") $release.Name) (eq (get $notes "meta.helm.sh/release-namespace") $release.Namespace) }}true{{ end }}
{{- end }}

{{/* (list $ VALUE): not empty for false, null, an empty string, and words such as `off`. */}}
{{- define "mindmesh.isOff" }}
  {{- if or (not (last .)) (has (last . | toString | trim | lower) (first .).Values.resolved.shipped.words.off) }}true{{ end }}
{{- end }}

{{- define "mindmesh.resolveImage" }}
  {{- $v := .Values.resolved }}
  {{- if and $v.hasShared (not (regexMatch "[:@][^/]+$" $v.image)) }}
    {{- $_ := set $v "image" (print $v.image ":" .Chart.AppVersion) }}
  {{- else if not (has (regexFind `:v?\d+\.\d+\.\d+$` $v.image | replace ":v" ":") (list "" (print ":" .Chart.AppVersion))) }}
    {{- include "mindmesh.warn" (list . (printf "image has the tag of another version than this chart. Set the tag %s." .Chart.AppVersion)) }}
  {{- end }}
{{- end }}

{{/* Fails unless the values say where the data is. For a running install, a wrong default would move or drop it. */}}
{{- define "mindmesh.requireLayout" }}
  {{- $v := .Values.resolved }}
  {{- $missing := list }}
  {{- if not $v.profile }}{{ $missing = append $missing "profile" }}{{ end }}
  {{- if not (hasKey $v.volumes "enabled") }}{{ $missing = append $missing "volumes.enabled" }}{{ end }}
  {{- range $part := list "ops" "agents" "jobs" "border" }}
    {{- if not (get $v.namespaces $part) }}{{ $missing = append $missing (print "namespaces." $part) }}{{ end }}
  {{- end }}
  {{- if $missing }}
    {{- fail (printf `the values do not set %s. The chart cannot see what is installed, and a default could move or erase the data.
For a new install, add:
  profile: small
  volumes: { enabled: true }
  namespaces: { ops: mindmesh, agents: mindmesh-agents, jobs: mindmesh-jobs, border: mindmesh-border }
For an existing install, set what it has. If it was rendered without these values, add the missing ones of:
  profile: full
  volumes: { enabled: false }
  namespaces: { ops: ops, agents: agents, jobs: claude-jobs, border: border }
Without volumes, a node drain can erase all events: see docs/kubernetes.md#move-to-volumes` (join ", " $missing)) }}
  {{- end }}
{{- end }}

{{/* An upgrade that sets any value resets all others. Values whose loss would lose data are kept in a Secret. */}}
{{- define "mindmesh.resolveKept" }}
  {{- $v := .Values.resolved }}
  {{- $name := eq .Release.Namespace "default" | ternary "mindmesh" .Release.Namespace }}
  {{- $kept := dict "profile" "small" "volumes" (dict "enabled" true "size" "10Gi") "keys" dict "org" dict "tailnet" dict }}
  {{- $_ := set $kept "namespaces" (dict "ops" $name "agents" (print $name "-agents") "jobs" (print $name "-jobs") "border" (print $name "-border")) }}
  {{- /* Keeps the last invite. Without one, a cluster that has joined would get orchestrators and an Ingress. */}}
  {{- if include "mindmesh.isOff" (list . (get $v.org "invite")) }}{{ $_ = unset $v.org "invite" }}{{ end }}
  {{- $stored := lookup "v1" "Secret" .Release.Namespace (print .Release.Name "-kept-values") }}
  {{- /* compat: 0.1.0 stored no such Secret, and its nodes are in the namespaces of deploy/. */}}
  {{- $isInOps := include "mindmesh.owns" (list . (lookup "v1" "ConfigMap" "ops" "mindmesh")) }}
  {{- if $stored }}
    {{- $kept = $stored.data.values | b64dec | fromJson }}
  {{- else if or $isInOps (not (or $v.seesCluster $v.org.invite)) }}
    {{- include "mindmesh.requireLayout" . }}
  {{- end }}
  {{- range $part := list "ops" "agents" "jobs" }}
    {{- $before := get (empty $stored | ternary $v.shipped.namespaces $kept.namespaces) $part }}
    {{- if and (or $stored $isInOps) (ne (get $v.namespaces $part | default $before) $before) }}
      {{- fail (printf "namespaces.%s must stay %s, because the data in that namespace cannot be moved. To start over, uninstall first" $part $before) }}
    {{- end }}
  {{- end }}
  {{- $_ = set $kept "profile" ($v.profile | default $kept.profile) }}
  {{- /* compat: 0.2.0 stored the Secret without this section. */}}
  {{- $_ = set $kept "expose" ($kept.expose | default dict) }}
  {{- /* Setting its annotations must not drop its source ranges. */}}
  {{- range $key, $value := $kept.org.partnerService }}
    {{- if and (hasKey $v.org "partnerService") (not (hasKey $v.org.partnerService $key)) }}{{ $_ := set $v.org.partnerService $key $value }}{{ end }}
  {{- end }}
  {{- /* A reference that was removed from git must not keep the Pods waiting for its Secret. */}}
  {{- range $section := and $v.namesSecrets (list $kept.keys $kept.tailnet) | default list }}
    {{- range $key, $value := $section }}{{ if kindIs "map" $value }}{{ $_ := unset $section $key }}{{ end }}{{ end }}
  {{- end }}
  {{- /* The text of the mesh secret is kept in the Secret `mindmesh`. */}}
  {{- if kindIs "map" $v.secret }}{{ $_ = set $kept "secret" $v.secret }}{{ else if $v.secret }}{{ $_ = unset $kept "secret" }}{{ end }}
  {{- range $section := list "namespaces" "volumes" "keys" "org" "expose" "tailnet" }}
    {{- range $key, $value := get $v $section }}{{ $_ := set (get $kept $section) $key $value }}{{ end }}
  {{- end }}
  {{- range $section, $key := dict "expose" "address" "tailnet" "authKey" "org" "partners" }}
    {{- if include "mindmesh.isOff" (list $ (dig $section $key "" $kept)) }}{{ $_ := unset (get $kept $section) $key }}{{ end }}
  {{- end }}
  {{- range $key, $value := $kept }}{{ $_ := set $v $key $value }}{{ end }}
  {{- $_ = set $v "kept" (and $v.seesCluster (or $stored (not $v.isComplete)) $kept) }}
  {{- $_ = set $v "parts" (list "ops" "agents" (and $v.tailnet.authKey "border") | compact) }}
  {{- $_ = set $v "allParts" (append $v.parts "jobs") }}
  {{- if $v.org.invite }}
    {{- $_ = set $v "parts" (list "agents") }}
    {{- $_ = set $v "allParts" $v.parts }}
  {{- end }}
  {{- if kindIs "map" $v.org.issuer }}
    {{- $_ = set $v "issuer" (dict "org" $v.org.name "keys" $v.org.publicKeys "network" $v.org.network) }}
  {{- else }}
    {{- $_ = set $v "issuer" ($v.org.issuer | default "{}" | fromJson) }}
  {{- end }}
{{- end }}

{{/* (list $ PART CONFIG): adds the settings of `ops` or `agents` to CONFIG, after the shared ones that its roles read. */}}
{{- define "mindmesh.addSettings" }}
  {{- $v := (first .).Values.resolved }}
  {{- $part := index . 1 }}
  {{- $own := get $v.settings $part | default dict | deepCopy }}
  {{- $shared := $v.settings.shared | default dict | deepCopy }}
  {{- range get $v.shipped.unreadSettings $part }}
    {{- $path := splitList "." . }}
    {{- $section := $shared }}
    {{- range initial $path }}{{ $section = get $section . | default dict }}{{ end }}
    {{- $_ := unset $section (last $path) }}
  {{- end }}
  {{- /* Helm has merged the chart's defaults into the part, where they would override a shared setting. */}}
  {{- range $name, $section := get ((first .).Files.Get "files/defaults.yaml" | fromYaml).settings $part }}
    {{- range $key, $default := $section }}
      {{- if and (hasKey (get $shared $name | default dict) $key) (deepEqual (dig $name $key "" $own) $default) }}{{ $_ := unset (get $own $name) $key }}{{ end }}
    {{- end }}
  {{- end }}
  {{- $_ := mergeOverwrite (last .) $shared $own }}
{{- end }}

{{/*
Sets `config`, the mindmesh.yaml of each namespace with nodes, and `custom`, the generals that are not built in. Moves the
single files of `generals`, which the orchestrators apply as a set, to `definitions`.
*/}}
{{- define "mindmesh.resolveSettings" }}
  {{- $v := .Values.resolved }}
  {{- $names := $v.shipped.generals }}
  {{- $custom := list }}
  {{- $_ := set $v "definitions" dict }}
  {{- range $name, $files := $v.generals }}
    {{- if kindIs "string" $files }}
      {{- $_ = set $v.definitions $name $files }}
      {{- $_ = unset $v.generals $name }}
    {{- else if not (or (has $name $names) (hasPrefix "_" $name)) }}
      {{- $manifest := get $files "manifest.json" | fromJson }}
      {{- $specialisations := required (printf "generals.%s requires a manifest.json with specialisations" $name) $manifest.specialisations }}
      {{- $custom = append $custom (dict "name" $name "specialisations" $specialisations) }}
    {{- end }}
  {{- end }}
  {{- $_ = set $v "custom" $custom }}

  {{- $live := lookup "v1" "ConfigMap" $v.namespaces.ops "mindmesh" | dig "data" "mindmesh.yaml" "" | fromYaml }}
  {{- $_ = set $v "liveOrg" (dig "node" "org" "" $live) }}
  {{- $_ = set $v "config" dict }}
  {{- range $part := $v.parts }}
    {{- $config := dict "node" dict "mesh" (dict "join" (list (print "mindmesh-peers." $v.namespaces.ops) (print "mindmesh-peers." $v.namespaces.agents))) }}
    {{- if $v.org.invite }}{{ $_ = set $config "mesh" dict }}{{ end }}
    {{- if $custom }}{{ $_ = set $config "generals" (concat $names $custom) }}{{ end }}
    {{- if ne $part "agents" }}
      {{- $jobs := dict }}
      {{- $image := splitList "@" $v.image | first }}
      {{- with regexFind ":[^:/]+$" $image }}
        {{- $jobs = dict "image" (print (trimSuffix . $image) "-agent" .) "editor" (dict "image" (print (trimSuffix . $image) "-editor" .)) }}
      {{- end }}
      {{- $pullSecrets := prepend $v.imagePullSecrets (include "mindmesh.secretOfKey" (list $ "registry-auth")) }}
      {{- with compact $pullSecrets | uniq }}{{ $_ = set $jobs "imagePullSecrets" . }}{{ end }}
      {{- with $v.volumes.storageClass }}{{ $_ = set $jobs "storageClass" . }}{{ end }}
      {{- $_ = set $config "jobs" $jobs }}
    {{- else if $v.generals }}
      {{- $_ = set $config.node "generalsDir" "generals" }}
    {{- end }}
    {{- include "mindmesh.addSettings" (list $ (eq $part "agents" | ternary "agents" "ops") $config) }}
    {{- /* If an upgrade reset the org name, new nodes would reject the old ones, which have the events. */}}
    {{- if or $v.issuer.org (eq ($config.node.org | default "local") "local") }}
      {{- $_ = set $config.node "org" (coalesce $v.issuer.org $v.liveOrg "local") }}
    {{- end }}
    {{- with $v.org.network | default (dig "mesh" "network" $v.issuer.network $live) }}
      {{- if and (ne . "mindmesh") (not $config.mesh.network) }}{{ $_ = set $config.mesh "network" . }}{{ end }}
    {{- end }}
    {{- /* These come with the invite. */}}
    {{- if $v.org.invite }}{{ $_ = set $config "node" (omit $config.node "org" "cluster") }}{{ end }}
    {{- $_ = set $v.config $part $config }}
  {{- end }}
  {{- $_ = set $v "readsCluster" (has (dig "tools" "kubernetes" "enabled" false $v.config.agents | toString | lower) (list "true" "yes" "on")) }}
{{- end }}

{{/*
Sets `workloads`, and `replaced`: installed workloads that are obsolete. Helm would delete them at once, with the only
copies of the events, so they are kept until an upgrade finds their successors ready. `pending` lists the unready ones.
*/}}
{{- define "mindmesh.resolveWorkloads" }}
  {{- $v := .Values.resolved }}
  {{- $workloads := get $v.shipped.workloads $v.profile }}
  {{- if eq $v.profile "full" }}
    {{- range $v.custom }}
      {{- $own := dict "name" .name "labels" (dict "type" .name) "env" (dict "GENERAL_TYPE" .name "SPECIALIZATION" (join "," .specialisations)) }}
      {{- $workloads = append $workloads (mergeOverwrite (deepCopy $v.shipped.workloads.custom) $own) }}
    {{- end }}
  {{- end }}
  {{- if $v.tailnet.authKey }}{{ $workloads = concat $workloads $v.shipped.workloads.border }}{{ end }}
  {{- if $v.org.invite }}{{ $workloads = list (last $v.shipped.workloads.small) }}{{ end }}
  {{- $_ := set $v "workloads" $workloads }}
  {{- $_ = set $v "kind" (ternary "StatefulSet" "Deployment" $v.volumes.enabled) }}

  {{- $pending := list }}
  {{- range $workloads }}{{ if ne .namespace "border" }}{{ $pending = append $pending (print $v.kind "/" .name) }}{{ end }}{{ end }}
  {{- $replaced := list }}
  {{- range $namespace := list $v.namespaces.ops $v.namespaces.agents }}
    {{- range $kind := list "Deployment" "StatefulSet" }}
      {{- range (lookup "apps/v1" $kind $namespace "").items }}
        {{- $ref := print $kind "/" .metadata.name }}
        {{- if has $ref $pending }}
          {{- if eq (int .status.readyReplicas) (int .spec.replicas) }}{{ $pending = without $pending $ref }}{{ end }}
        {{- else if include "mindmesh.owns" (list $ .) }}
          {{- $replaced = append $replaced (dict "apiVersion" "apps/v1" "kind" $kind "metadata" (pick .metadata "name" "namespace" "labels") "spec" .spec) }}
        {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- $_ = set $v "pending" $pending }}
  {{- $_ = set $v "replaced" (and $pending $replaced) }}
{{- end }}
