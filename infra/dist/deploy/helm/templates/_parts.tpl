{{/* In a subchart, .Chart.Name is the alias. */}}
{{- define "cyxcloud.name" -}}
{{- $chart := .Chart.Name | lower | replace "_" "-" }}
{{- $name := .Values.fullnameOverride | default (list .Release.Name $chart | uniq | join "-") }}
{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,50}[a-z0-9])?$" $name) }}
{{- fail (printf "%s cannot name a StatefulSet: set fullnameOverride to at most 52 lower-case letters, digits and hyphens" $name) }}
{{- end }}
{{- $name }}
{{- end }}

{{/* Also in selectors and claim templates, which cannot change. So there is no version here. */}}
{{- define "cyxcloud.labels" -}}
{{- dict "app.kubernetes.io/name" "cyxcloud" "app.kubernetes.io/instance" .Release.Name
  "cyxcloud/cluster" (include "cyxcloud.name" .) | toJson }}
{{- end }}

{{/* Takes the root context and the suffix of the name. */}}
{{- define "cyxcloud.metadata" -}}
{{- $ := first . -}}
metadata:
  name: {{ include "cyxcloud.name" $ }}{{ last . }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {{ include "cyxcloud.labels" $ }}
{{- end }}

{{- define "cyxcloud.secret" -}}
{{ tpl .Values.existingSecret . | default (include "cyxcloud.name" .) }}
{{- end }}

{{- define "cyxcloud.scheme" -}}
http{{ if .Values.tls.existingSecret }}s{{ end }}
{{- end }}

{{- define "cyxcloud.url" -}}
http{{ if .tlsSecret }}s{{ end }}://{{ .host }}
{{- end }}

{{/* The servers' configuration file. */}}
{{- define "cyxcloud.config" -}}
{{- $own := dict
  "machine" (dict "address" "" "port" 17000 "joinSecretFile" "/run/secrets/cluster/join-secret")
  "gateway" (dict "port" 9000 "tlsCertificate" "" "tlsKey" "")
  "console" (dict "port" 9001)
  "metrics" (dict "host" "0.0.0.0" "port" 9600) }}
{{- if .Values.setup }}
{{- $_ := set $own.machine "init" "/etc/cyxcloud/setup.yaml" }}
{{- end }}
{{- if .Values.tls.existingSecret }}
{{- $_ := set $own.gateway "tlsCertificate" "/run/secrets/tls/tls.crt" }}
{{- $_ := set $own.gateway "tlsKey" "/run/secrets/tls/tls.key" }}
{{- end }}
{{- if .Values.oidc.existingSecret }}
{{- $_ := required "oidc.existingSecret needs config.console.oidcIssuer" (.Values.config.console).oidcIssuer }}
{{- $_ := set $own.console "oidcClientSecretFile" "/run/secrets/oidc/client-secret" }}
{{- end }}
{{- range $section, $settings := .Values.config }}
{{- range $key, $_ := $settings }}
{{- if hasKey (get $own $section | default dict) $key }}
{{- fail (printf "remove config.%s.%s, which the chart sets" $section $key) }}
{{- end }}
{{- end }}
{{- end }}
{{- if .Values.ingress.s3.host }}
{{- $_ := set $own.console "publicEndpoint" (include "cyxcloud.url" .Values.ingress.s3) }}
{{- end }}
{{- if .Values.ingress.console.host }}
{{- $_ := set $own.gateway "console" (include "cyxcloud.url" .Values.ingress.console) }}
{{- end }}
{{- mergeOverwrite $own .Values.config | toYaml }}
{{- end }}
