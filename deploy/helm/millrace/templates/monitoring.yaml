{{- $cluster := include "millrace.name" . }}
{{- $monitoring := .Values.monitoring }}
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
