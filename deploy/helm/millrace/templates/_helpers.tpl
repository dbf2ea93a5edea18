{{/* What the names of all objects begin with. The names of the volumes contain it, so its default must not change. */}}
{{- define "millrace.name" -}}
{{- $suffix := .Values.nameOverride | default "" }}
{{- .Values.fullnameOverride | default (ternary .Release.Name (print .Release.Name "-" $suffix) (contains $suffix .Release.Name)) }}
{{- end }}

{{- define "millrace.serviceAccount" -}}
{{- (.Values.serviceAccount).name | default (include "millrace.name" .) }}
{{- end }}

{{/* The StatefulSets, as JSON. Pod 0 of the first StatefulSet begins a new cluster. */}}
{{- define "millrace.pools" -}}
{{- $cluster := include "millrace.name" . }}
{{- $brokers := merge (dict "name" $cluster "role" "broker") .Values.brokers }}
{{- $controllers := merge (dict "name" (print $cluster "-controller") "role" "controller") .Values.controllers }}
{{- ternary (list $brokers) (list $controllers $brokers) (not (int .Values.controllers.replicas)) | toJson }}
{{- end }}

{{/* `millrace node pre-stop` finds the other pods by part-of. */}}
{{- define "millrace.labels" -}}
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/part-of: millrace
{{- end }}

{{/* Takes a list: the root context, the name, and optionally more labels. */}}
{{- define "millrace.metadata" -}}
metadata:
  name: {{ index . 1 }}
  labels:
    app.kubernetes.io/name: {{ include "millrace.name" (first .) }}
    {{- include "millrace.labels" (first .) | nindent 4 }}
    {{- with merge dict (slice . 2 | first | default dict) ((first .).Values.commonLabels | default dict) }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}

{{/* The user's labels of all pods, indented for a pod template. */}}
{{- define "millrace.podLabels" -}}
{{- with merge dict (.Values.podLabels | default dict) (.Values.commonLabels | default dict) }}
{{- toYaml . | nindent 8 }}
{{- end }}
{{- end }}

{{/*
Takes a list: the root context and the name of the value. `helm upgrade --reuse-values` keeps the defaults of the
installed chart, and those without a valuesVersion have no security contexts.
*/}}
{{- define "millrace.securityContext" -}}
{{- $values := (first .).Values }}
{{- $context := dict }}
{{- if not $values.valuesVersion }}
{{- $context = get ((first .).Files.Get "files/security-contexts.yaml" | fromYaml) (last .) }}
{{- end }}
{{- range $field, $value := get $values (last .) | default dict }}
{{- $context = set $context $field $value }}
{{- if kindIs "invalid" $value }}{{ $context = unset $context $field }}{{ end }}
{{- end }}
{{- if $values.openShift }}{{ $context = omit $context "runAsUser" "runAsGroup" "fsGroup" }}{{ end -}}
securityContext:
  {{- toYaml $context | nindent 2 }}
{{- end }}

{{/* Empty if the nodes issue all their certificates. */}}
{{- define "millrace.tlsSecret" -}}
{{- if .Values.tls.issuerRef }}{{ include "millrace.name" . }}-tls{{ else }}{{ .Values.tls.secret }}{{ end }}
{{- end }}

{{/* The DNS names of a host, with commas. Takes a list: the root context, the host, and its namespace. */}}
{{- define "millrace.dnsNames" -}}
{{- printf "%[1]s,%[1]s.%[2]s,%[1]s.%[2]s.svc,%[1]s.%[2]s.svc.%[3]s" (index . 1) (last .) (first .).Values.clusterDomain }}
{{- end }}

{{/* A map as the lines of a properties file. toJson keeps large numbers out of scientific notation. */}}
{{- define "millrace.properties" -}}
{{- range $name, $value := . }}
{{- $text := ternary $value (toJson $value) (kindIs "string" $value) }}
{{ $name }}={{ $text | replace "\\" "\\\\" | replace "\n" "\\n" }}
{{- end }}
{{- end }}

{{/* The fields that the pods of nodes and of the Job share. Ends with `volumes`, so that callers can add to it. */}}
{{- define "millrace.pod" -}}
enableServiceLinks: false
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . }}
  {{- end }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{ include "millrace.securityContext" (list . "podSecurityContext") }}
volumes:
  - name: settings
    configMap: {name: {{ include "millrace.name" . }}-settings}
  - name: tmp
    emptyDir: {}
  {{- with include "millrace.tlsSecret" . }}
  - name: tls
    secret: {secretName: {{ . }}}
  {{- end }}
{{- end }}

{{/* The fields that their containers share. Ends with `volumeMounts`. */}}
{{- define "millrace.container" -}}
image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
command: [/bin/sh, -eu]
{{ include "millrace.securityContext" (list . "securityContext") }}
volumeMounts:
  - {name: settings, mountPath: /etc/millrace, readOnly: true}
  - {name: tmp, mountPath: /tmp}
  {{- if include "millrace.tlsSecret" . }}
  - {name: tls, mountPath: /etc/millrace-tls, readOnly: true}
  {{- end }}
{{- end }}

{{/* The Secret with the bearer token that /metrics requires. */}}
{{- define "millrace.metricsSecret" -}}
{{- .Values.monitoring.tokenSecret | default (print (include "millrace.name" .) "-metrics") }}
{{- end }}

{{/* The environment with which commands log in. */}}
{{- define "millrace.loginEnv" -}}
- name: MILLRACE_TOKEN
  valueFrom: {secretKeyRef: {name: {{ .Values.security.tokenSecret | default (include "millrace.name" .) }}, key: token}}
- {name: MILLRACE_COMMAND_CONFIG, value: /tmp/operator.properties}
{{- if and (include "millrace.tlsSecret" .) (not .Values.tls.externalOnly) }}
- {name: CA_FILE, value: /etc/millrace-tls/ca.crt}
{{- end }}
{{- end }}
