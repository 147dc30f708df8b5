{{- /* What must outlive the release, as the volumes do. Without a cluster, lookup finds nothing. */}}
{{- $name := include "cyxcloud.name" . }}
{{- $stored := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict }}
{{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items }}
{{- $claim := .metadata.name }}
{{- if and (regexMatch (printf "^(data[0-9]+|metadata)-%s-[0-9]+$" $name) $claim) (not .metadata.deletionTimestamp) }}
{{- if ge (splitList "-" $claim | last | int) (int $.Values.replicas) }}
{{- fail (printf "replicas=%v would stop the server of the volume %s. Raise it, or first drain and remove that server: see 'Remove a server' in docs/operations/kubernetes.md" $.Values.replicas $claim) }}
{{- end }}
{{- if not (or $stored $.Values.existingSecret) }}
{{- fail (printf "the volume %s exists, and a new cluster secret could not open it. Restore the Secret from your backup, and set existingSecret" $claim) }}
{{- end }}
{{- end }}
{{- end }}
{{- if not .Values.existingSecret }}
apiVersion: v1
kind: Secret
{{ include "cyxcloud.metadata" (list . "") }}
  annotations: {helm.sh/resource-policy: keep}
# `helm template` generates other values each time. Applying them must fail: use existingSecret.
immutable: true
data:
  {{- range $key, $length := dict "cluster-secret" 48 "join-secret" 48 "root-access-key" 20 "root-secret-key" 40 }}
  {{ $key }}: {{ get $stored $key | default (randAlphaNum $length | b64enc) | quote }}
  {{- end }}
{{- end }}
---
# The pods record here that the cluster exists, so that empty volumes never start a second one.
apiVersion: v1
kind: ConfigMap
{{ include "cyxcloud.metadata" (list . "-founder") }}
  annotations: {helm.sh/resource-policy: keep}
