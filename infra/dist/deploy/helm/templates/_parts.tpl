{{- define "cyxcloud.selector" -}}
app.kubernetes.io/name: cyxcloud
app.kubernetes.io/instance: {{ .root.Release.Name }}
app.kubernetes.io/component: {{ .role }}
{{- end }}

{{- define "cyxcloud.labels" -}}
{{ include "cyxcloud.selector" . }}
app.kubernetes.io/managed-by: {{ .root.Release.Service }}
{{- end }}

{{- define "cyxcloud.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{- define "cyxcloud.user" -}}
runAsNonRoot: true
runAsUser: 10001
runAsGroup: 10001
fsGroup: 10001
fsGroupChangePolicy: OnRootMismatch
seccompProfile: {type: RuntimeDefault}
{{- end }}

{{- define "cyxcloud.confined" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities: {drop: [ALL]}
{{- end }}

{{/* A pod's fully qualified name. The pod can resolve it locally before it appears in DNS. */}}
{{- define "cyxcloud.host" -}}
{{- $root := first . -}}
{{ last . }}.{{ $root.Release.Name }}-{{ index . 1 }}.{{ $root.Release.Namespace }}.svc.{{ $root.Values.clusterDomain }}
{{- end }}

{{/* Comma-separated host:port list of a role's pods. Broker ordinals start at 1. */}}
{{- define "cyxcloud.hosts" -}}
{{- $root := first . }}{{ $role := index . 1 }}{{ $port := last . }}
{{- $from := eq $role "broker" | ternary 1 0 }}
{{- $hosts := list }}
{{- range untilStep $from (int (add $from (index $root.Values $role "replicas"))) 1 }}
{{- $pod := printf "%s-%s-%d" $root.Release.Name $role . }}
{{- $host := printf "%s:%d" (include "cyxcloud.host" (list $root $role $pod)) $port }}
{{- $hosts = append $hosts (eq $port 9093 | ternary (printf "%d@%s" . $host) $host) }}
{{- end }}
{{- join "," $hosts }}
{{- end }}

{{- define "cyxcloud.environment" -}}
- name: CYXCLOUD_KAFKA_BOOTSTRAP_SERVERS
{{- if .Values.broker.replicas }}
  value: {{ include "cyxcloud.hosts" (list . "broker" 9092) }}
{{- else }}
  value: {{ required "kafka.bootstrapServers is required when broker.replicas is 0" .Values.kafka.bootstrapServers }}
{{- end }}
- {name: CYXCLOUD_KAFKA_WAIT_MAX, value: 10m}
- name: CYXCLOUD_METADATA_QUERY
  value: {{ include "cyxcloud.hosts" (list . "metadata" 7001) }}
{{- if not (hasKey .Values.environment "CYXCLOUD_CLUSTER_DISKS_MIN") }}
{{- /* The first objects must not get the scheme of a smaller cluster. RS(10,4) needs 14 disks. */}}
{{- $disks := 0 }}
{{- range .Values.disk.datacenters }}{{ $disks = add $disks .replicas }}{{ end }}
- {name: CYXCLOUD_CLUSTER_DISKS_MIN, value: {{ max 1 (min 14 $disks) | quote }}}
{{- end }}
{{- range $name, $value := .Values.environment }}
- {name: {{ $name }}, value: {{ $value | quote }}}
{{- end }}
{{- end }}
