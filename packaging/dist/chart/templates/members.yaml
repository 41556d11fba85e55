{{- $name := include "pharos.fullname" . }}
{{- $members := list }}
{{- range $i := until (int .Values.replicaCount) }}
{{- $members = append $members (printf "%s-%d=%s://%s-%d.%s:2380" $name $i (include "pharos.peerScheme" $) $name $i (include "pharos.domain" $)) }}
{{- end }}
# Only a member without data reads these variables, so a change needs no restart.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-members
  labels: {{- include "pharos.labels" . | nindent 4 }}
data:
  PHAROS_INITIAL_CLUSTER: {{ join "," $members | quote }}
  PHAROS_INITIAL_CLUSTER_STATE: {{ .Values.clusterState | default "existing" }}
  INSTALLED_RESTORE: {{ .Values.restore.id | quote }}
  PHAROS_INITIAL_CLUSTER_TOKEN: {{ printf "%s.%s" $name .Release.Namespace | quote }}
