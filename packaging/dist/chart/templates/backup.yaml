{{- if dig "enabled" false (.Values.continuousBackup | default dict) }}
{{- $labels := dict "app.kubernetes.io/name" (printf "%s-backup" (include "pharos.name" .)) "app.kubernetes.io/instance" .Release.Name }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "pharos.fullname" . }}-backup
  labels: {{- include "pharos.labels" . | nindent 4 }}
spec:
  replicas: 1
  # Only one process may write to a backup location at a time.
  strategy: {type: Recreate}
  selector:
    matchLabels: {{ toJson $labels }}
  template:
    metadata:
      labels: {{ toJson $labels }}
    spec: {{- include "pharos.jobPod" (dict "root" . "script" "backup") | nindent 6 }}
{{- end }}
