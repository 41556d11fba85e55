{{- /*
Members may bootstrap a cluster only while the ConfigMap NAME-founding exists. Later, a member without data that cannot
reach another member must wait. Otherwise it would return under its old identity, without its log and its votes.

A hook creates the ConfigMap before an installation, unless volumes of an earlier installation exist. When the cluster
is running, a second hook of the same name replaces the ConfigMap and is deleted. After a failed installation, an
upgrade performs this last step. An installation that does not bootstrap a cluster deletes the ConfigMap, because an
earlier, failed installation may have left it behind.

With clusterState, the user sets the state in NAME-members instead. This is for tools that cannot run these hooks.
*/}}
{{- $name := include "pharos.fullname" . }}
{{- $hasVolumes := false }}
{{- range $i := until 7 }}
{{- $hasVolumes = or $hasVolumes (lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (printf "data-%s-%d" $name $i)) }}
{{- end }}
{{- $founds := and .Release.IsInstall (not .Values.clusterState) (not $hasVolumes) }}
{{- $restores := and .Release.IsInstall .Values.restore.claim }}
{{- if and $restores (eq .Values.clusterState "existing") }}
{{- fail "the snapshot would be ignored, because clusterState is existing; restore with --set clusterState= (empty), or unset restore.claim" }}
{{- else if and $restores $hasVolumes }}
{{- fail (printf "the snapshot would be ignored, because volumes of an earlier cluster exist; delete all PersistentVolumeClaims data-%s-N, or unset restore.claim to keep that cluster" $name) }}
{{- end }}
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
  PHAROS_INITIAL_CLUSTER_STATE: new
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
