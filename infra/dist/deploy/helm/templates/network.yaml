{{- $name := include "cyxcloud.name" . }}
{{- $labels := include "cyxcloud.labels" . }}
{{- $scheme := include "cyxcloud.scheme" . -}}
# This name has the addresses of all servers, which must find each other before they are ready.
apiVersion: v1
kind: Service
{{ include "cyxcloud.metadata" (list . "-peers") }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ $labels }}
  ports: [{name: metrics, port: 9600}]
---
apiVersion: v1
kind: Service
{{ include "cyxcloud.metadata" (list . "-s3") }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  selector: {{ $labels }}
  ports: [{name: {{ $scheme }}, port: 9000}]
---
# A session exists only on the server that began it.
apiVersion: v1
kind: Service
{{ include "cyxcloud.metadata" (list . "-console") }}
  annotations: {traefik.ingress.kubernetes.io/service.sticky.cookie: "true"}
spec:
  sessionAffinity: ClientIP
  selector: {{ $labels }}
  ports: [{name: {{ $scheme }}, port: 9001}]
{{- range $service, $ingress := pick .Values.ingress "s3" "console" }}
{{- if $ingress.host }}
{{- $nginx := dict "proxy-body-size" "0" "proxy-request-buffering" "off" "backend-protocol" (upper $scheme) }}
{{- if eq $service "console" }}
{{- $nginx = merge $nginx (dict "affinity" "cookie" "affinity-mode" "persistent") }}
{{- end }}
{{- $annotations := dict }}
{{- range $key, $value := $nginx }}
{{- $_ := set $annotations (print "nginx.ingress.kubernetes.io/" $key) $value }}
{{- end }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
{{ include "cyxcloud.metadata" (list $ (print "-" $service)) }}
  annotations: {{- mergeOverwrite $annotations $ingress.annotations | toYaml | nindent 4 }}
spec:
  {{- with $.Values.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with $ingress.tlsSecret }}
  tls: [{hosts: [{{ quote $ingress.host }}], secretName: {{ tpl . $ | quote }}}]
  {{- end }}
  rules:
    - host: {{ quote $ingress.host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: {service: {name: {{ $name }}-{{ $service }}, port: {name: {{ $scheme }}}}}
{{- else if or $ingress.tlsSecret $ingress.annotations }}
{{- fail (printf "ingress.%s needs a host" $service) }}
{{- end }}
{{- end }}
{{- if .Values.serviceMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ mergeOverwrite (fromJson $labels) .Values.serviceMonitor.labels | toJson }}
spec:
  selector:
    matchLabels: {{ $labels }}
  # The bundled alerts and dashboards expect these two labels.
  jobLabel: app.kubernetes.io/name
  endpoints:
    - port: metrics
      relabelings: [{action: replace, targetLabel: role, replacement: server}]
{{- end }}
