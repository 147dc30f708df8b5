{{- $name := include "cyxcloud.name" . -}}
apiVersion: v1
kind: ServiceAccount
{{ include "cyxcloud.metadata" (list . "") }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "cyxcloud.metadata" (list . "") }}
rules:
  - {apiGroups: [""], resources: [configmaps], resourceNames: [{{ $name }}-founder], verbs: [patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ include "cyxcloud.metadata" (list . "") }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ quote .Release.Namespace }}}
