{{- if .Values.networkPolicy }}
{{- $rules := list
  (list "broker" (list 9092) (list "broker" "topics" "metadata" "disk" "repair" "gateway" "worker" "console"))
  (list "broker" (list 9093) (list "broker"))
  (list "metadata" (list 7001) (list "metadata" "disk" "repair" "gateway" "worker" "console"))
  (list "disk" (list 7101) (list "metadata" "disk" "repair" "gateway" "worker" "console")) }}
{{- range $rules }}
{{- $role := first . }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $.Release.Name }}-{{ $role }}-{{ first (index . 1) }}
  labels: {{- include "cyxcloud.labels" (dict "root" $ "role" $role) | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "cyxcloud.selector" (dict "root" $ "role" $role) | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: cyxcloud
              app.kubernetes.io/instance: {{ $.Release.Name }}
            matchExpressions:
              - {key: app.kubernetes.io/component, operator: In, values: [{{ join ", " (last .) }}]}
      ports:
        {{- range index . 1 }}
        - {port: {{ . }}, protocol: TCP}
        {{- if eq $role "disk" }}
        - {port: {{ . }}, protocol: UDP}
        {{- end }}
        {{- end }}
{{- if ne $role "broker" }}
    - ports:
        - {port: 9600, protocol: TCP}
{{- end }}
{{- end }}
{{- end }}
