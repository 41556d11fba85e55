{{- $name := include "pharos.fullname" . }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- /* Run the job only if it may be needed: it requires a quorum, and must not block an upgrade that repairs the cluster. */}}
{{- $mayShrink := or (not $running) (gt (int $running.spec.replicas) (int .Values.replicaCount)) }}
{{- $isUpgrade := or .Release.IsUpgrade (eq .Values.clusterState "existing") }}
{{- if or (eq .Values.shrinkJob "always") (and (eq .Values.shrinkJob "auto") $isUpgrade $mayShrink) }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-shrink
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 3
  template:
    spec: {{- include "pharos.jobPod" (dict "root" . "script" "shrink") | nindent 6 }}
{{- end }}
{{- if .Values.auth.existingSecret }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-enable-auth
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  # The job fails until the cluster is running.
  backoffLimit: 10
  template:
    spec: {{- include "pharos.jobPod" (dict "root" . "script" "enable-auth") | nindent 6 }}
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
