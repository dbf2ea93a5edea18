{{- /* Refuses what values.schema.json cannot explain. */}}
{{- $cluster := include "millrace.name" . }}
{{- $owners := dict
  "listeners" "external" "advertised.listeners" "external" "ssl.keystore.location" "tls" "ssl.keystore.type" "tls"
  "super.users" "security.superUsers" "authorizer.class.name" "security.acls"
  "allow.everyone.if.no.acl.found" "security.acls" "process.roles" "controllers" "log.dirs" "brokers.storage"
  "http.listen" "security.https" "monitoring.listen" "monitoring" "monitoring.token" "monitoring.tokenSecret" }}
{{- range $setting, $value := $owners }}
  {{- if hasKey $.Values.settings $setting }}
    {{- fail (printf "the chart sets %s: remove it from settings, and see the value %s" $setting $value) }}
  {{- end }}
{{- end }}

{{- if not (get .Values.settings "sasl.enabled.mechanisms" | default "PLAIN" | contains "PLAIN") }}
  {{- fail "add PLAIN to sasl.enabled.mechanisms: the hooks of the pods log in with it" }}
{{- end }}

{{- if not (regexMatch "^[a-z][a-z0-9-]{0,39}$" $cluster) }}
  {{- fail "the release name or its override becomes part of host names: use a letter and up to 39 letters, digits and dashes" }}
{{- end }}

{{- /* A parent chart can have several clusters under aliases, which the annotation tells apart. */}}
{{- if and .Release.IsUpgrade (not (lookup "apps/v1" "StatefulSet" .Release.Namespace $cluster)) }}
  {{- range dig "items" list (lookup "apps/v1" "StatefulSet" .Release.Namespace "") }}
    {{- $labels := .metadata.labels | default dict }}
    {{- $installed := get $labels "app.kubernetes.io/name" }}
    {{- if and (ne $installed $cluster)
      (eq (get $labels "app.kubernetes.io/instance") $.Release.Name)
      (eq (get $labels "app.kubernetes.io/part-of") "millrace")
      (eq (dig "annotations" "millrace/chart" "millrace" .metadata) $.Chart.Name) }}
      {{- fail (printf "a new name would replace the cluster with an empty one: set fullnameOverride=%s" $installed) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- if and (.Values.objectStore.azureWorkloadIdentity).clientId .Values.objectStore.credentialsSecret }}
  {{- fail "set only one of objectStore.azureWorkloadIdentity and objectStore.credentialsSecret" }}
{{- end }}

{{- range keys (.Values.commonLabels | default dict) (.Values.podLabels | default dict) }}
  {{- if regexMatch "^app.kubernetes.io/(name|instance|part-of)$" . }}
    {{- fail (printf "the chart finds its pods by the label %s: remove it from commonLabels and podLabels" .) }}
  {{- end }}
{{- end }}
{{- range .Values.extraVolumes }}
  {{- if has .name (list "data" "settings" "legacy-settings" "tls" "tmp") }}
    {{- fail (printf "the chart has a volume named %s: choose another name in extraVolumes" .name) }}
  {{- end }}
{{- end }}

{{- $isExternal := ne .Values.external.type "None" }}
{{- if and .Values.tls.secret .Values.tls.issuerRef }}
  {{- fail "set either tls.secret or tls.issuerRef" }}
{{- end }}
{{- if and .Values.tls.issuerRef $isExternal (not .Values.external.domain) }}
  {{- fail "set external.domain: cert-manager needs the outside names of the brokers" }}
{{- end }}
{{- if and .Values.tls.externalOnly (not (and $isExternal (include "millrace.tlsSecret" .))) }}
  {{- fail "tls.externalOnly needs external.type, and tls.secret or tls.issuerRef" }}
{{- end }}

{{- if not (int .Values.controllers.replicas) }}
  {{- if lookup "apps/v1" "StatefulSet" .Release.Namespace (print $cluster "-controller") }}
    {{- fail "set controllers.replicas: the dedicated controllers of this cluster hold its metadata" }}
  {{- end }}
{{- end }}
