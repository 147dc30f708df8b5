{{/*
Renders a role's StatefulSet. Each pod has a stable name and its own certificate.
Takes a dictionary:
  root       the chart's root context
  role       broker, metadata, disk, repair, gateway, worker, console or relay
  set        name of the set, when the role has several
  values     replicas, resources and, for stateful roles, storage
  port       listening port; omit if the role does not listen
  env        extra environment variables, as (name, value) lists
  zone       zone to pin the pods to; omit for any zone
*/}}
{{- define "cyxcloud.role" }}
{{- $root := .root }}
{{- $set := printf "%s-%s" $root.Release.Name (.set | default .role) }}
{{- $service := printf "%s-%s" $root.Release.Name .role }}
{{- if .values.replicas }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $set }}
  labels: {{- include "cyxcloud.labels" . | nindent 4 }}
spec:
  serviceName: {{ $service }}
  replicas: {{ .values.replicas }}
  podManagementPolicy: Parallel
  {{- if eq .role "broker" }}
  ordinals: {start: 1}
  {{- end }}
  selector:
    matchLabels: {{- include "cyxcloud.selector" . | nindent 6 }}
      cyxcloud.io/set: {{ .set | default .role }}
  template:
    metadata:
      labels: {{- include "cyxcloud.labels" . | nindent 8 }}
        cyxcloud.io/set: {{ .set | default .role }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false # the injected variables could share the prefix of the settings
      terminationGracePeriodSeconds: 60
      securityContext: {{- include "cyxcloud.user" . | nindent 8 }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: {{ $root.Values.spread }}
          labelSelector:
            matchLabels: {{- include "cyxcloud.selector" . | nindent 14 }}
        {{- if ne .role "disk" }}
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "cyxcloud.selector" . | nindent 14 }}
        {{- end }}
      {{- with .zone }}
      nodeSelector:
        topology.kubernetes.io/zone: {{ . | quote }}
      {{- end }}
      initContainers:
        - name: secrets # copies this pod's files with owner-only permissions
          image: {{ include "cyxcloud.image" $root }}
          imagePullPolicy: {{ $root.Values.image.pullPolicy }}
          command: [/opt/cyxcloud/deploy/container/secrets, {{ .role }}]
          securityContext: {{- include "cyxcloud.confined" . | nindent 12 }}
          volumeMounts:
            - {name: given, mountPath: /run/secrets/cyxcloud, readOnly: true}
            - {name: secrets, mountPath: /etc/cyxcloud}
      containers:
        - name: {{ .role }}
          image: {{ include "cyxcloud.image" $root }}
          imagePullPolicy: {{ $root.Values.image.pullPolicy }}
          args: [role, {{ .role }}]
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            {{- include "cyxcloud.environment" $root | nindent 12 }}
            {{- range .env }}
            - {name: {{ first . }}, value: {{ last . | quote }}}
            {{- end }}
            {{- if has .role (list "broker" "metadata" "disk") }}
            - name: CYXCLOUD_MACHINE_ADDRESS
              value: {{ include "cyxcloud.host" (list $root .role "$(POD)") }}
            {{- end }}
            {{- if eq .role "broker" }}
            - name: CYXCLOUD_BROKER_ID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            {{- end }}
            {{- if has .role (list "broker" "metadata" "disk") }}
            - name: CYXCLOUD_MACHINE_RACK
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            {{- end }}
          ports:
            {{- with .port }}
            - {name: serve, containerPort: {{ . }}}
            {{- end }}
            {{- if eq .role "broker" }}
            - {name: controller, containerPort: 9093}
            {{- else }}
            - {name: metrics, containerPort: 9600}
            {{- end }}
            {{- if eq .role "disk" }}
            - {name: quic, containerPort: {{ .port }}, protocol: UDP}
            {{- end }}
          {{- if eq .role "broker" }}
          readinessProbe: {tcpSocket: {port: serve}}
          {{- else }}
          startupProbe:
            httpGet: {path: /healthz, port: metrics}
            periodSeconds: 5
            failureThreshold: 120
          readinessProbe:
            {{- if eq .role "gateway" }}
            # Its /readyz fails on full disks, when reads and deletes must still reach it.
            tcpSocket: {port: serve}
            {{- else }}
            httpGet: {path: /readyz, port: metrics}
            {{- end }}
            timeoutSeconds: 5
          livenessProbe:
            httpGet: {path: /healthz, port: metrics}
            timeoutSeconds: 10
            failureThreshold: 6
          {{- end }}
          resources: {{- toYaml .values.resources | nindent 12 }}
          securityContext: {{- include "cyxcloud.confined" . | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/cyxcloud}
            - {name: secrets, mountPath: /etc/cyxcloud}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: secrets, emptyDir: {medium: Memory}}
        - {name: given, secret: {secretName: {{ $service }}, defaultMode: 0440}}
        {{- if not .values.storage }}
        - {name: data, emptyDir: {}}
        {{- end }}
  {{- with .values.storage }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $root.Values.storageClassName }}
        storageClassName: {{ . }}
        {{- end }}
        resources: {requests: {storage: {{ . }}}}
  {{- end }}
{{- end }}
{{- end }}

{{/* Service that exposes a role or one of its pods. */}}
{{- define "cyxcloud.service" }}
{{- $service := (index .root.Values .role).service }}
apiVersion: v1
kind: Service
metadata:
  name: {{ .root.Release.Name }}-{{ .name }}
  labels: {{- include "cyxcloud.labels" . | nindent 4 }}
  {{- with $service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $service.type }}
  selector: {{- include "cyxcloud.selector" . | nindent 4 }}
    {{- with .pod }}
    statefulset.kubernetes.io/pod-name: {{ . }}
    {{- end }}
  ports:
    - {name: {{ .role | eq "gateway" | ternary "s3" .role }}, port: {{ $service.port }}, targetPort: serve}
{{- end }}

{{/* A role's headless Service for discovery, and a disruption budget of one pod at a time. */}}
{{- define "cyxcloud.together" }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .root.Release.Name }}-{{ .role }}
  labels: {{- include "cyxcloud.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # pods must reach each other to become ready
  selector: {{- include "cyxcloud.selector" . | nindent 4 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .root.Release.Name }}-{{ .role }}
  labels: {{- include "cyxcloud.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "cyxcloud.selector" . | nindent 6 }}
{{- end }}
