{{/* The StatefulSets, as JSON. Pod 0 of the first StatefulSet begins a new cluster. */}}
{{- define "millrace.pools" -}}
{{- $brokers := merge (dict "name" .Release.Name "role" "broker") .Values.brokers }}
{{- $controllers := merge (dict "name" (print .Release.Name "-controller") "role" "controller") .Values.controllers }}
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
    app.kubernetes.io/name: {{ (first .).Release.Name }}
    {{- include "millrace.labels" (first .) | nindent 4 }}
    {{- range slice . 2 | compact }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}

{{/* Empty if the nodes issue all their certificates. */}}
{{- define "millrace.tlsSecret" -}}
{{- if .Values.tls.issuerRef }}{{ .Release.Name }}-tls{{ else }}{{ .Values.tls.secret }}{{ end }}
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
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
volumes:
  - name: settings
    configMap: {name: {{ .Release.Name }}-settings}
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
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
volumeMounts:
  - {name: settings, mountPath: /etc/millrace, readOnly: true}
  - {name: tmp, mountPath: /tmp}
  {{- if include "millrace.tlsSecret" . }}
  - {name: tls, mountPath: /etc/millrace-tls, readOnly: true}
  {{- end }}
{{- end }}

{{/* The environment with which commands log in. */}}
{{- define "millrace.loginEnv" -}}
- name: MILLRACE_TOKEN
  valueFrom: {secretKeyRef: {name: {{ .Values.security.tokenSecret | default .Release.Name }}, key: token}}
- {name: MILLRACE_COMMAND_CONFIG, value: /tmp/operator.properties}
{{- if and (include "millrace.tlsSecret" .) (not .Values.tls.externalOnly) }}
- {name: CA_FILE, value: /etc/millrace-tls/ca.crt}
{{- end }}
{{- end }}
