{{- $cluster := include "millrace.name" . }}
{{- if .Values.tls.issuerRef }}
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "millrace.metadata" (list . $cluster) }}
spec:
  secretName: {{ include "millrace.tlsSecret" . }}
  issuerRef: {{ toJson .Values.tls.issuerRef }}
  {{- /* A self-signed certificate needs a subject. Public CAs want a common name of up to 64 bytes from dnsNames. */}}
  {{- $commonName := ternary (print "*." .Values.external.domain) $cluster .Values.tls.externalOnly }}
  {{- if le (len $commonName) 64 }}
  commonName: {{ quote $commonName }}
  {{- else }}
  subject: {organizations: [{{ quote $cluster }}]}
  {{- end }}
  privateKey: {algorithm: ECDSA, size: 256}
  usages: [digital signature, server auth]
  # With wildcards, the certificate also fits nodes that are added later.
  dnsNames:
    {{- if not .Values.tls.externalOnly }}
    {{- include "millrace.dnsNames" (list . $cluster .Release.Namespace) | splitList "," | toYaml | nindent 4 }}
    {{- range include "millrace.pools" . | fromJsonArray }}
    - "*.{{ .name }}-nodes.{{ $.Release.Namespace }}.svc"
    - "*.{{ .name }}-nodes.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}"
    {{- end }}
    {{- end }}
    {{- with .Values.external.domain }}
    - "*.{{ . }}"
    {{- end }}
{{- end }}
