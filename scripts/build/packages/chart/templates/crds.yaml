{{- include "mindmesh.resolve" . }}
{{- $v := .Values.resolved }}
{{- /*
CRDs are templates, because Helm never upgrades crds/. It also rejects objects without its labels, such as CRDs that were
installed from crds/, so a hook applies those once, with the labels.
*/}}
{{- $unowned := dict }}
{{- range empty $v.org.invite | ternary (.Files.Get "files/crds.yaml" | fromYamlArray) list }}
{{- $_ := set .metadata "annotations" (include "mindmesh.unpruned" (list $ "Prune=false,Delete=false") | fromJson | merge (dict "helm.sh/resource-policy" "keep")) }}
{{- $live := lookup .apiVersion .kind "" .metadata.name }}
{{- if and $live (not (include "mindmesh.owns" (list $ $live))) }}
  {{- $_ = set .metadata "labels" (dict "app.kubernetes.io/managed-by" "Helm") }}
  {{- $_ = set .metadata.annotations "meta.helm.sh/release-name" $.Release.Name }}
  {{- $_ = set .metadata.annotations "meta.helm.sh/release-namespace" $.Release.Namespace }}
  {{- $_ = set $unowned .metadata.name . }}
{{- else }}
---
{{ include "mindmesh.object" (list $ .) }}
{{- end }}
{{- end }}

{{- if $unowned }}
{{- $hook := dict "helm.sh/hook" "post-install,post-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $labels := dict "app" "mindmesh-crds" }}
---
apiVersion: v1
kind: ServiceAccount
metadata: {{ include "mindmesh.metadata" (list $ (dict "name" "mindmesh-crds" "namespace" $v.namespaces.ops "annotations" $hook)) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {{ include "mindmesh.metadata" (list $ (dict "name" "mindmesh-crds" "annotations" $hook)) }}
rules:
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    resourceNames: {{ keys $unowned | sortAlpha | toJson }}
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {{ include "mindmesh.metadata" (list $ (dict "name" "mindmesh-crds" "annotations" $hook)) }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: mindmesh-crds }
subjects: [{ kind: ServiceAccount, name: mindmesh-crds, namespace: {{ $v.namespaces.ops }} }]
---
apiVersion: batch/v1
kind: Job
metadata: {{ include "mindmesh.metadata" (list $ (dict "name" "mindmesh-crds" "namespace" $v.namespaces.ops "annotations" (set $hook "helm.sh/hook-weight" "1"))) }}
spec:
  template:
    metadata: {{ include "mindmesh.podMetadata" (list $ $labels dict) }}
    spec:
      {{- include "mindmesh.placement" (list $ $labels) | nindent 6 }}
      serviceAccountName: mindmesh-crds
      restartPolicy: Never
      securityContext: { runAsNonRoot: true, {{ with $v.userId }}runAsUser: {{ . }}, {{ end }}seccompProfile: { type: RuntimeDefault } }
      {{- with include "mindmesh.pullSecrets" (list $ (list (include "mindmesh.secretOfKey" (list $ "registry-auth")))) }}
      imagePullSecrets: {{ . }}
      {{- else }}
      imagePullSecrets: {{ (lookup "v1" "ServiceAccount" $v.namespaces.ops "mindmesh").imagePullSecrets | toJson }}
      {{- end }}
      containers:
        - name: apply
          image: {{ $v.image | quote }}
          command: [/usr/local/bin/node, --input-type=module, --eval]
          args:
            - |
              import { readFileSync } from 'node:fs';
              const token = readFileSync('/var/run/secrets/kubernetes.io/serviceaccount/token', 'utf8');
              const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/apply-patch+yaml' };
              const api = 'https://kubernetes.default.svc/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
              for (const [name, crd] of Object.entries(JSON.parse(Buffer.from(process.env.CRDS, 'base64')))) {
                const request = { method: 'PATCH', headers, body: JSON.stringify(crd) };
                const response = await fetch(`${api}/${name}?fieldManager=helm&force=true`, request);
                if (!response.ok) throw new Error(await response.text());
              }
          env:
            - { name: NODE_EXTRA_CA_CERTS, value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt }
            - { name: CRDS, value: {{ toJson $unowned | b64enc }} }
          resources: { requests: { cpu: 10m, memory: 64Mi }, limits: { cpu: 500m, memory: 256Mi } }
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
{{- end }}
