{{- $cluster := include "millrace.name" . }}
{{- if not .Values.security.tokenSecret }}
{{- $existing := lookup "v1" "Secret" .Release.Namespace $cluster }}
apiVersion: v1
kind: Secret
{{ include "millrace.metadata" (list . $cluster) }}
  annotations:
    # The volumes outlive the release, and their nodes start only with this token.
    helm.sh/resource-policy: keep
# A tool that renders the chart without access to the cluster must not replace the token.
immutable: true
data:
  token: {{ dig "data" "token" (randBytes 32 | sha256sum | b64enc) $existing }}
{{- end }}
