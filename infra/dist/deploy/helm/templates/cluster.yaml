{{- $roles := list "broker" "metadata" "disk" "repair" "gateway" "worker" "console" }}
{{- if .Values.relay.replicas }}
{{- $roles = append $roles "relay" }}
{{- end }}
{{- range $roles }}
{{- include "cyxcloud.together" (dict "root" $ "role" .) }}
{{- end }}

{{- /* Kafka cluster id: 22 characters, stable for a release */}}
{{- $id := printf "%s/%s" .Release.Namespace .Release.Name | sha256sum | trunc 16 | b64enc | trimSuffix "==" }}
{{- $voters := include "cyxcloud.hosts" (list . "broker" 9093) }}
{{- $broker := list (list "CYXCLOUD_BROKER_VOTERS" $voters) (list "CYXCLOUD_BROKER_CLUSTER_ID" $id) }}
{{- include "cyxcloud.role" (dict "root" . "role" "broker" "values" .Values.broker "port" 9092 "env" $broker) }}
{{- include "cyxcloud.role" (dict "root" . "role" "metadata" "values" .Values.metadata "port" 7001) }}
{{- range .Values.disk.datacenters }}
{{- $values := merge (dict "replicas" .replicas) $.Values.disk }}
{{- $env := list (list "CYXCLOUD_MACHINE_DATACENTER" .name) }}
{{- include "cyxcloud.role" (dict "root" $ "role" "disk" "set" (printf "disk-%s" .name) "values" $values "port" 7101 "env" $env "zone" .zone) }}
{{- end }}
{{- include "cyxcloud.role" (dict "root" . "role" "repair" "values" .Values.repair) }}
{{- include "cyxcloud.role" (dict "root" . "role" "gateway" "values" .Values.gateway "port" 9000) }}
{{- $console := list }}
{{- if not (hasKey .Values.environment "CYXCLOUD_CONSOLE_GATEWAY") }}
{{- $scheme := hasKey .Values.environment "CYXCLOUD_GATEWAY_TLS_CERTIFICATE" | ternary "https" "http" }}
{{- $url := printf "%s://%s-s3:%d" $scheme .Release.Name (int .Values.gateway.service.port) }}
{{- $console = list (list "CYXCLOUD_CONSOLE_GATEWAY" $url) }}
{{- end }}
{{- include "cyxcloud.role" (dict "root" . "role" "worker" "values" .Values.worker "env" $console) }}
{{- include "cyxcloud.role" (dict "root" . "role" "console" "values" .Values.console "port" 9001 "env" $console) }}
{{- include "cyxcloud.role" (dict "root" . "role" "relay" "values" .Values.relay "port" 7201) }}
---
# Creates missing topics and leaves existing topics unchanged.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-topics-{{ .Release.Revision }}
  labels: {{- include "cyxcloud.labels" (dict "root" . "role" "topics") | nindent 4 }}
spec:
  backoffLimit: 20
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels: {{- include "cyxcloud.labels" (dict "root" . "role" "topics") | nindent 8 }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      restartPolicy: OnFailure
      securityContext: {{- include "cyxcloud.user" . | nindent 8 }}
      initContainers:
        - name: secrets
          image: {{ include "cyxcloud.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [/opt/cyxcloud/deploy/container/secrets, operator]
          env: [{name: CERTIFICATE_NAME, value: admin}]
          securityContext: {{- include "cyxcloud.confined" . | nindent 12 }}
          volumeMounts:
            - {name: given, mountPath: /run/secrets/cyxcloud, readOnly: true}
            - {name: secrets, mountPath: /etc/cyxcloud}
      containers:
        - name: topics
          image: {{ include "cyxcloud.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [topics, create{{ if and .Values.newCluster .Release.IsInstall }}, --new-cluster{{ end }}]
          env: {{- include "cyxcloud.environment" . | nindent 12 }}
          securityContext: {{- include "cyxcloud.confined" . | nindent 12 }}
          volumeMounts:
            - {name: secrets, mountPath: /etc/cyxcloud}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: secrets, emptyDir: {medium: Memory}}
        - {name: given, secret: {secretName: {{ .Release.Name }}-operator, defaultMode: 0440}}
---
# Endpoint for S3 clients.
{{- include "cyxcloud.service" (dict "root" . "role" "gateway" "name" "s3") }}
{{- range until (int .Values.relay.replicas) }}
{{- $name := printf "relay-%d" . }}
---
{{- include "cyxcloud.service" (dict "root" $ "role" "relay" "name" $name "pod" (printf "%s-%s" $.Release.Name $name)) }}
{{- end }}
