{{/*
The environment of files/start.sh. Takes a list: the root context and a pool. Nothing here may depend on the number of
pods, or scaling would restart them.
*/}}
{{- define "millrace.startEnv" -}}
{{- $root := first . }}
{{- $pool := last . }}
{{- $values := $root.Values }}
{{- $sets := list }}
{{- range include "millrace.pools" $root | fromJsonArray }}{{ $sets = append $sets .name }}{{ end }}
{{- $hosts := list }}
{{- range list (include "millrace.name" $root) (printf "$(POD).%s-nodes" $pool.name) }}
{{- $hosts = append $hosts (include "millrace.dnsNames" (list $root . "$(NAMESPACE)")) }}
{{- end }}
{{- $hosts = append $hosts (get $values.settings "certificate.hosts") | compact -}}
- name: POD
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
- name: NAMESPACE
  valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
- name: MACHINE
  valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
- {name: NODES, value: {{ $pool.name }}-nodes.$(NAMESPACE).svc}
{{- /* During a rollback, a container can restart with the start.sh of an earlier chart, which reads this. */}}
- {name: STATEFUL_SETS, value: {{ join " " $sets }}}
- name: CERTIFICATE_HOSTS
  value: {{ join "," $hosts }}
{{- /* A pod of an earlier chart can restart with this start.sh, and its release lacks the setting. */}}
- {name: METRICS_LOGIN, value: required}
- name: METRICS_TOKEN
  valueFrom:
    secretKeyRef:
      name: {{ include "millrace.metricsSecret" $root }}
      key: token
      optional: {{ not (or $values.monitoring.tokenSecret $values.monitoring.serviceMonitor.enabled) }}
{{- if int $values.controllers.replicas }}
- {name: ROLE, value: {{ $pool.role }}}
{{- /* A broker gives up its vote only while the controllers run, so `exclusive` must not restart them. */}}
{{- if or (and $values.controllers.exclusive (eq $pool.role "broker")) ($values.restore).enabled }}
- {name: CHANGE_ROLES, value: "true"}
{{- end }}
{{- end }}
{{- if ne $values.security.acls "auto" }}
- {name: ACLS, value: {{ $values.security.acls }}}
{{- end }}
{{- if ne $values.security.https "auto" }}
- {name: HTTPS, value: {{ $values.security.https }}}
{{- end }}
{{- with $values.security.superUsers }}
- {name: SUPER_USERS, value: {{ join ";" . | replace "\\" "\\\\" | quote }}}
{{- end }}
{{- if include "millrace.tlsSecret" $root }}
- {name: TLS_SECRET_FOR, value: {{ ternary "external" "all" $values.tls.externalOnly }}}
{{- end }}
{{- if $values.zones.enabled }}
- {name: RACK_LABEL, value: {{ quote $values.zones.label }}}
{{- end }}
{{- if ne $values.external.type "None" }}
- {name: EXTERNAL_TYPE, value: {{ $values.external.type }}}
{{- if eq $pool.role "broker" }}
- {name: EXTERNAL_SERVICE, value: $(POD)-external}
{{- with $values.external.domain }}
- {name: EXTERNAL_HOST, value: $(POD).{{ . }}}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/*
The variables of files/start.sh that matter only to pods without data. They are in the ConfigMap, so a change restarts
no pod, and reaches a pod that fails to start. The peers are the first seven pods of each StatefulSet, but no more
controllers than brokers: new controllers must not be an empty majority while the brokers restart.
*/}}
{{- define "millrace.clusterEnv" -}}
{{- $peers := list }}
{{- range $pool := include "millrace.pools" . | fromJsonArray }}
{{- range until (int (max 1 (min 7 $pool.replicas $.Values.brokers.replicas))) }}
{{- $peers = append $peers (printf "%[1]s-%[2]d.%[1]s-nodes.$NAMESPACE.svc:9093" $pool.name .) }}
{{- end }}
{{- end -}}
PEERS={{ join "," $peers }}
{{- if (.Values.restore).enabled }}
{{- $url := .Values.objectStore.url | default (get .Values.settings "object.store.url") }}
RESTORE_FROM={{ required "restore.enabled needs objectStore.url" $url | replace "'" "'\\''" | squote }}
RESTORE_AT={{ .Values.restore.at | default "" | squote }}
{{- end }}
{{- end }}
