{{- /*
Members may found a cluster only while the ConfigMap NAME-founding exists. Later, a member without data that reaches
no other one must wait: it would return under its old identity, without its log and its votes.

A hook creates the ConfigMap before an installation, unless volumes of an earlier one exist. When the cluster runs, a
second hook of the same name replaces it and is deleted. After a failed installation, an upgrade takes this last step.
*/}}
{{- $name := include "pharos.fullname" . }}
{{- $hasVolumes := false }}
{{- range $i := until 7 }}
{{- $hasVolumes = or $hasVolumes (lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (printf "data-%s-%d" $name $i)) }}
{{- end }}
{{- $state := .Values.clusterState | default (ternary "existing" "new" (not (empty $hasVolumes))) }}
{{- $founds := and .Release.IsInstall (eq $state "new") }}
{{- if $founds }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-founding
  annotations:
    helm.sh/hook: pre-install
    helm.sh/hook-delete-policy: before-hook-creation
data:
  PHAROS_INITIAL_CLUSTER_STATE: new
{{- end }}
{{- if or $founds (lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-founding" $name)) }}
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
