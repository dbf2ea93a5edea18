{{- $cluster := include "millrace.name" . }}
{{- $external := .Values.external }}
{{- if ne $external.type "None" }}
{{- /* A broker that is being removed still leads partitions, so its Service stays until a later upgrade. */}}
{{- $count := .Values.brokers.replicas }}
{{- range dig "items" list (lookup "v1" "Pod" .Release.Namespace "") }}
  {{- if regexMatch (printf "^%s-[0-9]{1,3}$" $cluster) .metadata.name }}
    {{- $count = splitList "-" .metadata.name | last | add1 | max $count }}
  {{- end }}
{{- end }}
{{- range $ordinal := until (int $count) }}
{{- $pod := printf "%s-%d" $cluster $ordinal }}
{{- $annotations := deepCopy $external.annotations }}
{{- with $external.domain }}
  {{- $annotations = merge $annotations (dict "external-dns.alpha.kubernetes.io/hostname" (print $pod "." .)) }}
{{- end }}
---
apiVersion: v1
kind: Service
{{ include "millrace.metadata" (list $ (print $pod "-external")) }}
  annotations: {{ toJson $annotations }}
spec:
  type: {{ $external.type }}
  # A broker leads partitions before it has caught up, and while it waits to stop.
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: {{ $pod }}}
  {{- with $external.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  ports:
    - name: kafka
      port: 9092
      targetPort: 9095
      {{- with int $external.firstNodePort }}
      nodePort: {{ add . $ordinal }}
      {{- end }}
{{- end }}
{{- end }}
