{{- /* With fewer than three members, a budget cannot preserve the quorum, and would only block node drains. */}}
{{- if ge (int .Values.replicaCount) 3 }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "pharos.fullname" . }}
  labels: {{- include "pharos.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "pharos.selectorLabels" . | nindent 6 }}
{{- end }}
