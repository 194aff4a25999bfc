{{/* An init container that compares the public values with an existing issuing key, which the chart cannot read. */}}
{{- define "mindmesh.issuerCheck" }}
{{- $v := .Values.resolved }}
{{- $expected := dict "org" $v.issuer.org "keys" $v.issuer.keys "network" ($v.config.ops.mesh.network | default "mindmesh") }}
name: check-issuer
image: {{ $v.image | quote }}
command: [/usr/local/bin/node, --input-type=module, --eval]
args:
  - |
    import { readFileSync } from 'node:fs';
    const { ISSUER_FILE, SOURCE, EXPECTED } = process.env;
    const expected = JSON.parse(EXPECTED);
    function fail(problem) {
      console.error(`${SOURCE} ${problem}`);
      process.exit(1);
    }
    let issuer;
    try {
      issuer = JSON.parse(readFileSync(ISSUER_FILE, 'utf8'));
    } catch {
      // The parser's message would quote the key.
    }
    if (!issuer?.certificate || !Array.isArray(issuer.keys))
      fail('is missing or not an issuing key. Store the issuer.json of `mindmesh org init` there.');
    const fixes = [
      issuer.org !== expected.org && `org.name to ${issuer.org}`,
      !issuer.keys.some((key) => expected.keys.includes(key)) && `org.publicKeys to ${JSON.stringify(issuer.keys)}`,
      issuer.network !== expected.network && `org.network to ${issuer.network}`,
    ].filter(Boolean);
    if (fixes.length > 0) fail(`does not match the values. Replace the issuing key, or set ${fixes.join(' and ')}.`);
env:
  - { name: ISSUER_FILE, value: /etc/mindmesh-issuer/{{ $v.org.issuer.key }} }
  - { name: SOURCE, value: {{ printf "The key %s of the Secret %s/%s" $v.org.issuer.key $v.namespaces.ops $v.org.issuer.name | quote }} }
  - { name: EXPECTED, value: {{ toJson $expected | quote }} }
volumeMounts: [{ name: issuer, mountPath: /etc/mindmesh-issuer, readOnly: true }]
terminationMessagePolicy: FallbackToLogsOnError
{{ pick $v.shipped.container "imagePullPolicy" "resources" "securityContext" | toYaml }}
{{- end }}

{{/* (list $ CONTAINER): lets tailscaled read an existing auth key from a file, because it trims files but not variables. */}}
{{- define "mindmesh.mountAuthKey" }}
  {{- $tailnet := (first .).Values.resolved.tailnet }}
  {{- $container := last . }}
  {{- if kindIs "map" $tailnet.authKey }}
    {{- $env := list (dict "name" "TS_AUTHKEY" "value" "file:/etc/tailscale-auth/key") }}
    {{- with $tailnet.loginServer }}{{ $env = append $env (dict "name" "TS_EXTRA_ARGS" "value" (print "--login-server=" (trim .))) }}{{ end }}
    {{- range $container.env }}{{ if not (has .name (list "TS_AUTHKEY" "TS_EXTRA_ARGS")) }}{{ $env = append $env . }}{{ end }}{{ end }}
    {{- $_ := set $container "env" $env }}
    {{- $_ = set $container "volumeMounts" (append $container.volumeMounts (dict "name" "auth-key" "mountPath" "/etc/tailscale-auth" "readOnly" true)) }}
  {{- end }}
{{- end }}
