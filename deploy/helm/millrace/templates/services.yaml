{{- $cluster := include "millrace.name" . -}}
# What clients connect to first: any broker that is ready.
apiVersion: v1
kind: Service
{{ include "millrace.metadata" (list . $cluster) }}
spec:
  selector: {app.kubernetes.io/name: {{ $cluster }}}
  ports:
    - {name: kafka, port: 9092, targetPort: kafka}
    - {name: http, port: 9644, targetPort: http}
{{- range include "millrace.pools" . | fromJsonArray }}
---
# The names of the nodes. They have to be known before a node is ready: the nodes wait for each other.
apiVersion: v1
kind: Service
{{ include "millrace.metadata" (list $ (print .name "-nodes") (dict "app.kubernetes.io/component" "nodes")) }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: {{ .name }}}
  ports:
    - {name: kafka, port: 9092}
    - {name: cluster, port: 9093}
    - {name: http, port: 9644}
    - {name: monitoring, port: 9645}
{{- end }}
