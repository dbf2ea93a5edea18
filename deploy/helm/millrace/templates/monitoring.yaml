{{- $cluster := include "millrace.name" . }}
{{- $monitoring := .Values.monitoring }}
{{- if and $monitoring.serviceMonitor.enabled (not $monitoring.tokenSecret) }}
{{- $name := include "millrace.metricsSecret" . }}
---
apiVersion: v1
kind: Secret
{{ include "millrace.metadata" (list . $name) }}
# Nodes read the token when they start, so a tool that renders the chart without access to the cluster must not replace it.
immutable: true
data:
  token: {{ dig "data" "token" (randBytes 32 | sha256sum | b64enc) (lookup "v1" "Secret" .Release.Namespace $name) }}
{{- end }}
{{- if $monitoring.serviceMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
{{ include "millrace.metadata" (list . $cluster $monitoring.serviceMonitor.labels) }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/component: nodes
      {{- if ne $cluster .Release.Name }}
      app.kubernetes.io/name: {{ $cluster }}
      {{- end }}
      {{- include "millrace.labels" . | nindent 6 }}
  endpoints:
    - port: monitoring
      interval: {{ $monitoring.serviceMonitor.interval }}
      authorization:
        credentials: {name: {{ include "millrace.metricsSecret" . }}, key: token}
      relabelings:
        # the alerts and the dashboard select this job
        - {action: replace, targetLabel: job, replacement: millrace}
        # unlike its address, the name of a pod survives a restart
        - action: replace
          targetLabel: instance
          sourceLabels: [__meta_kubernetes_pod_name, __meta_kubernetes_namespace]
          separator: "."
{{- end }}
{{- if $monitoring.alerts.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
{{ include "millrace.metadata" (list . $cluster $monitoring.alerts.labels) }}
spec:
  {{- .Files.Get "files/alerts.yml" | nindent 2 }}
{{- end }}
{{- if $monitoring.dashboard.enabled }}
---
apiVersion: v1
kind: ConfigMap
{{ include "millrace.metadata" (list . (print $cluster "-dashboard") $monitoring.dashboard.labels) }}
data:
  millrace.json: {{ .Files.Get "files/dashboard.json" | toJson }}
{{- end }}
