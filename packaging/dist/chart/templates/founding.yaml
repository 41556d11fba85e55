{{- /*
Members may found a cluster only while the ConfigMap NAME-founding exists. Later, a member without data that reaches
no other one must wait: it would return under its old identity, without its log and its votes.

A hook creates the ConfigMap before an installation, unless volumes of an earlier one exist. When the cluster runs, a
second hook of the same name replaces it and is deleted. After a failed installation, an upgrade takes this last step.
An installation that doesn't found a cluster deletes the ConfigMap, which an earlier one that failed may have left.

With clusterState, the user sets the state in NAME-members instead. That is for tools that can't run these hooks.
*/}}
{{- $name := include "pharos.fullname" . }}
{{- $hasVolumes := false }}
{{- range $i := until 7 }}
{{- $hasVolumes = or $hasVolumes (lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (printf "data-%s-%d" $name $i)) }}
{{- end }}
{{- $founds := and .Release.IsInstall (not .Values.clusterState) (not $hasVolumes) }}
{{- $restores := and .Release.IsInstall .Values.restore.claim }}
{{- if and $restores (eq .Values.clusterState "existing") }}
{{- fail "the snapshot would be ignored, because clusterState is existing: restore with --set clusterState= (empty), or leave out restore.claim" }}
{{- else if and $restores $hasVolumes }}
{{- fail (printf "the snapshot would be ignored, because volumes of an earlier cluster exist: delete all claims data-%s-N, or leave out restore.claim to continue that cluster" $name) }}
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
