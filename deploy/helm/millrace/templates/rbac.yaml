{{- $metadata := include "millrace.metadata" (list . .Release.Name) -}}
apiVersion: v1
kind: ServiceAccount
{{ $metadata }}
  {{- with .Values.serviceAccountAnnotations }}
  annotations: {{ toJson . }}
  {{- end }}
---
# Before a pod stops, it asks whether its StatefulSet was scaled down, and which other pods are stopping.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ $metadata }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ .Release.Name }}, {{ .Release.Name }}-controller]
    verbs: [get]
  - {apiGroups: [""], resources: [pods], verbs: [list]}
  {{- if ne .Values.external.type "None" }}
  - {apiGroups: [""], resources: [services], verbs: [get]}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ $metadata }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .Release.Name }}}
subjects:
  - {kind: ServiceAccount, name: {{ .Release.Name }}}
{{- if or .Values.zones.enabled (and (eq .Values.external.type "NodePort") (not .Values.external.domain)) }}
{{- $name := printf "millrace.%s.%s" .Release.Namespace .Release.Name }}
---
# A pod reads the zone and the address of its machine.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
{{ include "millrace.metadata" (list . $name) }}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
{{ include "millrace.metadata" (list . $name) }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ .Release.Name }}, namespace: {{ quote .Release.Namespace }}}
{{- end }}
