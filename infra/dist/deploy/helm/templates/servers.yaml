{{- if eq (int .Values.replicas) 2 }}
{{- fail "replicas: use 1, or 3 and more. Of two servers, neither can serve while the other restarts" }}
{{- end }}
{{- $name := include "cyxcloud.name" . }}
{{- $labels := include "cyxcloud.labels" . }}
{{- $global := .Values.global | default dict }}
{{- $secret := include "cyxcloud.secret" . }}
{{- $files := dict "cyxcloud.yaml" (include "cyxcloud.config" .) "setup.yaml" .Values.setup }}
{{- $disks := dict }}
{{- range until (int .Values.storage.disks) }}
{{- $_ := set $disks (print "data" (add1 .)) $.Values.storage }}
{{- end }}
{{- if .Values.metadataStorage.enabled }}
{{- $_ := set $disks "metadata" .Values.metadataStorage }}
{{- end }}
{{- $secrets := dict "cluster" (list $secret "cluster-secret" "join-secret" "root-access-key" "root-secret-key") }}
{{- with .Values.tls.existingSecret }}
{{- $_ := set $secrets "tls" (list (tpl . $) "tls.crt" "tls.key") }}
{{- end }}
{{- with .Values.oidc.existingSecret }}
{{- $_ := set $secrets "oidc" (list (tpl . $) "client-secret") }}
{{- end }}
{{- $affinity := deepCopy .Values.affinity }}
{{- if .Values.onePerNode }}
{{- $required := "requiredDuringSchedulingIgnoredDuringExecution" }}
{{- $anti := $affinity.podAntiAffinity | default dict }}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (fromJson $labels)) }}
{{- $_ := set $affinity "podAntiAffinity" (set $anti $required (append (get $anti $required | default list) $term)) }}
{{- end -}}
apiVersion: v1
kind: ConfigMap
{{ include "cyxcloud.metadata" (list . "") }}
data: {{- toYaml $files | nindent 2 }}
  {{- range $pod, $options := .Values.podOptions }}
  {{- if not (regexMatch (printf "^%s-[0-9]+$" $name) $pod) }}
  {{- fail (printf "podOptions.%s: expected the name of a pod, such as %s-0" $pod $name) }}
  {{- end }}
  {{ $pod }}: {{ quote $options }}
  {{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
{{ include "cyxcloud.metadata" (list . "") }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-peers
  podManagementPolicy: Parallel # No server is ready before a majority runs.
  selector:
    matchLabels: {{ $labels }}
  template: # Independent of the replica count, so that scaling restarts nothing.
    metadata:
      labels: {{ merge (fromJson $labels) .Values.podLabels | toJson }}
      annotations: {{ merge (dict "checksum/config" (toJson $files | sha256sum)) .Values.podAnnotations | toJson }}
    spec:
      serviceAccountName: {{ $name }}
      enableServiceLinks: false # A link such as CYXCLOUD_CONSOLE_PORT would be read as a setting.
      terminationGracePeriodSeconds: 60 # A server takes at most 35 s to hand over its work.
      securityContext: {{ toJson .Values.podSecurityContext }}
      affinity: {{ toJson $affinity }}
      {{- range $key := list "nodeSelector" "tolerations" "topologySpreadConstraints" "priorityClassName" }}
      {{- with index $.Values $key }}
      {{ $key }}: {{ toJson . }}
      {{- end }}
      {{- end }}
      {{- $pullSecrets := list }}
      {{- range concat .Values.imagePullSecrets ($global.imagePullSecrets | default list) }}
      {{- $one := kindIs "string" . | ternary (dict "name" .) . }}
      {{- $pullSecrets = append $pullSecrets (dict "name" (tpl $one.name $)) }}
      {{- end }}
      {{- with $pullSecrets }}
      imagePullSecrets: {{ uniq . | toJson }}
      {{- end }}
      containers:
        - name: server
          {{- with .Values.image }}
          {{- $path := list (.registry | default $global.imageRegistry) .repository | compact | join "/" }}
          image: "{{ $path }}:{{ .tag | default $.Chart.AppVersion }}"
          imagePullPolicy: {{ .pullPolicy }}
          {{- end }}
          command:
            - /opt/cyxcloud/deploy/container/pod
            - start
            - /api/v1/namespaces/{{ .Release.Namespace }}/configmaps/{{ $name }}-founder
            {{- range $disk, $_ := $disks }}
            - {{ if eq $disk "metadata" }}--metadata-dir={{ end }}/{{ $disk }}
            {{- end }}
            - --config=/etc/cyxcloud/cyxcloud.yaml
            - --peer={{ $name }}-peers.{{ .Release.Namespace }}.svc
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: RUNTIME_DIRECTORY, value: /run/cyxcloud/private} # Others may write to the volume's root.
            - {name: CYXCLOUD_SERVER_LOG, value: "-"}
            - {name: CYXCLOUD_ROOT_ACCESS_KEY_FILE, value: /run/secrets/cluster/root-access-key}
            - {name: CYXCLOUD_ROOT_SECRET_KEY_FILE, value: /run/secrets/cluster/root-secret-key}
            - {name: CYXCLOUD_CLUSTER_SECRET_FILE, value: /run/secrets/cluster/cluster-secret}
            - name: CYXCLOUD_CLUSTER_SECRET_PREVIOUS
              valueFrom:
                secretKeyRef: {name: {{ quote $secret }}, key: cluster-secret-previous, optional: true}
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - {name: s3, containerPort: 9000}
            - {name: console, containerPort: 9001}
            - {name: metrics, containerPort: 9600}
          startupProbe: # No deadline: a restart would not shorten a join or a recovery.
            httpGet: {path: /healthz, port: metrics}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 999999
          livenessProbe: # Passes during recovery and without a quorum.
            httpGet: {path: /healthz, port: metrics}
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            exec:
              command: [/opt/cyxcloud/deploy/container/pod, ready, "{{ include "cyxcloud.scheme" . }}://127.0.0.1:9000"]
            periodSeconds: 5
            timeoutSeconds: 10
            failureThreshold: 4 # A failover must not empty the Service.
          lifecycle:
            preStop: # Serves until the proxies have dropped this pod.
              exec: {command: [sleep, "5"]}
          terminationMessagePolicy: FallbackToLogsOnError
          resources: {{ toJson .Values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: run, mountPath: /run/cyxcloud}
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /etc/cyxcloud, readOnly: true}
            - {name: founder, mountPath: /run/secrets/founder, readOnly: true}
            {{- range $volume, $_ := $secrets }}
            - {name: {{ $volume }}, mountPath: /run/secrets/{{ $volume }}, readOnly: true}
            {{- end }}
            {{- range $disk, $_ := $disks }}
            - {name: {{ $disk }}, mountPath: /{{ $disk }}}
            {{- end }}
      volumes:
        - {name: run, emptyDir: {medium: Memory, sizeLimit: 64Mi}} # for the decrypted keys
        - {name: tmp, emptyDir: {}}
        - {name: config, configMap: {name: {{ $name }}}}
        - name: founder
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap: {name: kube-root-ca.crt}
        {{- range $volume, $source := $secrets }}
        - name: {{ $volume }}
          secret:
            secretName: {{ first $source | quote }}
            items:
              {{- range rest $source }}
              - {key: {{ . }}, path: {{ . }}}
              {{- end }}
        {{- end }}
  volumeClaimTemplates:
    {{- range $disk, $storage := $disks }}
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: {{ $disk }}}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ $storage.size }}}}
        {{- with $storage.storageClass | default $global.storageClass }}
        storageClassName: {{ trimPrefix "-" . | quote }}
        {{- end }}
    {{- end }}
{{- if and .Values.podDisruptionBudget.enabled (gt (int .Values.replicas) 1) }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "cyxcloud.metadata" (list . "") }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ $labels }}
{{- end }}
