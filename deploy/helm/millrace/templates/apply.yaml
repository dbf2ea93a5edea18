{{- $cluster := include "millrace.name" . }}
{{- if and .Values.apply.objects (int .Values.brokers.replicas) }}
{{- $name := print $cluster "-apply" }}
apiVersion: v1
kind: ConfigMap
{{ include "millrace.metadata" (list . $name) }}
data:
  cluster.yaml: |
    {{- toYaml .Values.apply.objects | nindent 4 }}
  {{- (.Files.Glob "files/apply.sh").AsConfig | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
{{ include "millrace.metadata" (list . $name) }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  # An attempt can fail while nodes are still joining or restarting.
  backoffLimit: 4
  activeDeadlineSeconds: 3600
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels:
        app.kubernetes.io/name: {{ $name }}
        {{- include "millrace.podLabels" . }}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      {{- pick .Values.brokers "nodeSelector" "tolerations" | toYaml | nindent 6 }}
      {{- include "millrace.pod" . | nindent 6 }}
        - name: objects
          configMap: {name: {{ $name }}}
      containers:
        - name: apply
          {{- include "millrace.container" . | nindent 10 }}
            - {name: objects, mountPath: /etc/millrace-apply, readOnly: true}
          args: [/etc/millrace-apply/apply.sh{{ if .Values.apply.allowLoss }}, --allow-loss{{ end }}]
          env:
            - {name: SERVICE, value: {{ $cluster }}.{{ .Release.Namespace }}.svc}
            {{- include "millrace.loginEnv" . | nindent 12 }}
          {{- with .Values.apply.passwordsSecret }}
          envFrom:
            - secretRef: {name: {{ . }}}
          {{- end }}
          resources:
            requests: {cpu: 100m, memory: 512Mi}
            limits: {memory: 512Mi}
{{- end }}
