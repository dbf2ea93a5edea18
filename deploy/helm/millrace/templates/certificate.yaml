{{- if .Values.tls.issuerRef }}
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "millrace.metadata" (list . .Release.Name) }}
spec:
  secretName: {{ include "millrace.tlsSecret" . }}
  issuerRef: {{ toJson .Values.tls.issuerRef }}
  privateKey: {algorithm: ECDSA, size: 256}
  usages: [digital signature, server auth]
  # With wildcards, the certificate also fits nodes that are added later.
  dnsNames:
    {{- if not .Values.tls.externalOnly }}
    {{- include "millrace.dnsNames" (list . .Release.Name .Release.Namespace) | splitList "," | toYaml | nindent 4 }}
    {{- range include "millrace.pools" . | fromJsonArray }}
    - "*.{{ .name }}-nodes.{{ $.Release.Namespace }}.svc"
    - "*.{{ .name }}-nodes.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}"
    {{- end }}
    {{- end }}
    {{- with .Values.external.domain }}
    - "*.{{ . }}"
    {{- end }}
{{- end }}
