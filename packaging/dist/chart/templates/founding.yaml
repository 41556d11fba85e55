{{- /*
Members may found a cluster only while the ConfigMap NAME-founding exists. Even then, all founders must confirm that
none of them has run before. The ConfigMap matters if all of them lose their volumes, because they must then wait for a
restore instead of serving an empty store. During a restore, it tells the members to set their old data aside instead.

A hook creates the ConfigMap before an installation. When all members serve, a second hook of the same name replaces the
ConfigMap and is deleted. After a failed installation, an upgrade performs this last step.

With clusterState, the user sets the state in NAME-members instead. This is for tools that cannot run these hooks.
*/}}
{{- $name := include "pharos.fullname" . }}
{{- $founds := and .Release.IsInstall (not .Values.clusterState) }}
{{- if .Release.IsInstall }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-founding
  annotations:
    helm.sh/hook: pre-install
{{- if $founds }}
    helm.sh/hook-delete-policy: before-hook-creation
data:
  {{- if .Values.restore.id }}
  RESTORE_ID: {{ .Values.restore.id | quote }}
  {{- else }}
  PHAROS_INITIAL_CLUSTER_STATE: new
  {{- end }}
{{- else }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
{{- end }}
{{- if or $founds (and .Release.IsUpgrade (lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-founding" $name))) }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-await-cluster
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-weight: "-2"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  activeDeadlineSeconds: 3600
  template:
    spec: {{- include "pharos.jobPod" (dict "root" . "script" "await-cluster") | nindent 6 }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-founding
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
