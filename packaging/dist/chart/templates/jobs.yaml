{{- $name := include "pharos.fullname" . }}
{{- range $hook := list "pre-upgrade" "pre-rollback" }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-{{ $hook }}
  annotations:
    helm.sh/hook: {{ $hook }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 280
  template:
    spec: {{- include "pharos.jobPod" (dict "root" $ "script" "prepare" "hook" $hook) | nindent 6 }}
{{- end }}
{{- if .Values.snapshots.enabled }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}-snapshot
  labels: {{- include "pharos.labels" . | nindent 4 }}
spec:
  schedule: {{ .Values.snapshots.schedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: 3000
      template:
        spec: {{- include "pharos.jobPod" (dict "root" . "script" "snapshot") | nindent 10 }}
{{- if not .Values.snapshots.existingClaim }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}-snapshots
  labels: {{- include "pharos.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: [ReadWriteOnce]
  {{- with .Values.snapshots.storageClass }}
  storageClassName: {{ . }}
  {{- end }}
  resources:
    requests:
      storage: {{ .Values.snapshots.size }}
{{- end }}
{{- end }}
