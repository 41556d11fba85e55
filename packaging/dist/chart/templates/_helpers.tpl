{{- define "pharos.name" -}}
{{ .Values.nameOverride | default .Chart.Name }}
{{- end }}

{{/* A longer name leaves no room for the suffixes that Kubernetes adds. */}}
{{- define "pharos.fullname" -}}
{{- $name := include "pharos.name" . }}
{{- $full := .Values.fullnameOverride | default (ternary .Release.Name (printf "%s-%s" .Release.Name $name) (contains $name .Release.Name)) }}
{{- if gt (len $full) 43 }}{{ fail (printf "the name %s is longer than 43 characters; set a shorter fullnameOverride" $full) }}{{ end }}
{{- $full }}
{{- end }}

{{- define "pharos.selectorLabels" -}}
{{ toYaml (merge (dict "app.kubernetes.io/name" (include "pharos.name" .) "app.kubernetes.io/instance" .Release.Name) .Values.selectorLabels) }}
{{- end }}

{{- define "pharos.labels" -}}
{{ include "pharos.selectorLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* The domain of the members' host names. */}}
{{- define "pharos.domain" -}}
{{ include "pharos.fullname" . }}-headless.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The names of the given or generated secrets. Each is empty if its protection is turned off. */}}
{{- define "pharos.authSecret" -}}
{{ .Values.auth.existingSecret | default (ternary "" (printf "%s-auth" (include "pharos.fullname" .)) .Values.auth.insecure) }}
{{- end }}

{{- define "pharos.clientSecret" -}}
{{ .Values.tls.clientSecret | default (ternary "" (printf "%s-client-tls" (include "pharos.fullname" .)) .Values.tls.insecureClients) }}
{{- end }}

{{- define "pharos.peerSecret" -}}
{{ .Values.tls.peerSecret | default (ternary "" (printf "%s-peer-tls" (include "pharos.fullname" .)) .Values.tls.insecurePeers) }}
{{- end }}

{{- define "pharos.clientScheme" -}}
{{ if include "pharos.clientSecret" . }}https{{ else }}http{{ end }}
{{- end }}

{{- define "pharos.peerScheme" -}}
{{ if include "pharos.peerSecret" . }}https{{ else }}http{{ end }}
{{- end }}

{{/* A script from the scripts directory, as a container's command. Kubernetes would expand $(NAME) and $$ in it. */}}
{{- define "pharos.script" -}}
[/bin/sh, -c, {{ .root.Files.Get (printf "scripts/%s" .script) | replace "$" "$$" | toJson }}]
{{- end }}

{{- define "pharos.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion | toString) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext: {{ toJson .Values.containerSecurityContext }}
{{- end }}

{{/* Service links are off, because a service named pharos or etcd would set variables that look like options. */}}
{{- define "pharos.pod" -}}
enableServiceLinks: false
{{- /* If this were left out, an upgrade would keep using the previous chart's service account, which it also deletes. */}}
serviceAccountName: {{ .Values.serviceAccountName }}
automountServiceAccountToken: false
securityContext: {{ toJson .Values.podSecurityContext }}
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}

{{- define "pharos.dataClaim" -}}
accessModes: [ReadWriteOnce]
{{- with .Values.persistence.storageClass }}
storageClassName: {{ . }}
{{- end }}
resources:
  requests:
    storage: {{ .Values.persistence.size }}
{{- end }}

{{/* With these variables, mounts and volumes, etcdctl and pharos work in a container without further flags. */}}
{{- define "pharos.clientEnv" -}}
- {name: ETCDCTL_DIAL_TIMEOUT, value: 10s}
{{- if include "pharos.authSecret" . }}
- {name: ETCDCTL_USER, value: root}
- {name: ETCDCTL_PASSWORD_FILE, value: /etc/pharos/auth/{{ .Values.auth.existingSecretPasswordKey }}}
- {name: BACKUP_PASSWORD_FILE, value: /etc/pharos/auth/backup-password}
{{- end }}
{{- if include "pharos.clientSecret" . }}
- {name: ETCDCTL_CACERT, value: /etc/pharos/client/{{ .Values.tls.caFilename }}}
{{- end }}
{{- if .Values.tls.clientCertAuth }}
- {name: ETCDCTL_CERT, value: /etc/pharos/client/{{ .Values.tls.certFilename }}}
- {name: ETCDCTL_KEY, value: /etc/pharos/client/{{ .Values.tls.keyFilename }}}
{{- end }}
{{- end }}

{{- define "pharos.clientMounts" -}}
- {name: tmp, mountPath: /tmp}
{{- if include "pharos.authSecret" . }}
- {name: auth, mountPath: /etc/pharos/auth, readOnly: true}
{{- end }}
{{- if include "pharos.clientSecret" . }}
- {name: client-tls, mountPath: /etc/pharos/client, readOnly: true}
{{- end }}
{{- end }}

{{/* Takes the root context, and "script". From a generated secret, backups get only their own password. */}}
{{- define "pharos.clientVolumes" -}}
- {name: tmp, emptyDir: {}}
{{- with include "pharos.authSecret" .root }}
- name: auth
  secret:
    secretName: {{ . }}
    {{- if and (has $.script (list "backup" "snapshot")) (not $.root.Values.auth.existingSecret) }}
    items: [{key: backup-password, path: backup-password}]
    {{- end }}
{{- end }}
{{- with include "pharos.clientSecret" .root }}
- {name: client-tls, secret: {secretName: {{ . }}}}
{{- end }}
{{- end }}

{{/* The variables with which a script reaches the continuous backup. */}}
{{- define "pharos.backupEnv" -}}
{{- with .Values.continuousBackup -}}
- {name: BACKUP, value: {{ required "continuousBackup.to is required" .to | quote }}}
{{- range $key := list "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY" "AWS_REGION" "AWS_ENDPOINT_URL" }}
{{- with $.Values.continuousBackup.existingSecret }}
- {name: {{ $key }}, valueFrom: {secretKeyRef: {name: {{ . }}, key: {{ $key }}, optional: true}}}
{{- end }}
{{- end }}
{{- if .encryptionSecret }}
- {name: KEY_FILE, value: /etc/pharos/backup/key}
{{- end }}
{{- end }}
{{- end }}

{{/* The pod that runs a script from the scripts directory as a client. Takes the root context, and "script". */}}
{{- define "pharos.jobPod" -}}
{{- $script := .script }}
{{- with .root -}}
{{- $name := include "pharos.fullname" . }}
{{- $endpoints := list }}
{{- range $i := until (int .Values.replicaCount) }}
{{- $endpoints = append $endpoints (printf "%s://%s-%d.%s:2379" (include "pharos.clientScheme" $.root) $name $i (include "pharos.domain" $.root)) }}
{{- end -}}
restartPolicy: {{ ternary "Always" "Never" (eq $script "backup") }}
{{ include "pharos.pod" . }}
containers:
  - name: {{ $script }}
    {{- include "pharos.container" . | nindent 4 }}
    command: {{ include "pharos.script" $ }}
    resources:
      requests: {cpu: 10m, memory: 256Mi}
      limits: {memory: 512Mi}
    env:
      - {name: CLUSTER_STATE, value: {{ .Values.clusterState | quote }}}
      - {name: HOOK, value: {{ $.hook | default "" | quote }}}
      - {name: ETCDCTL_ENDPOINTS, value: {{ join "," $endpoints | quote }}}
      - {name: MEMBER_COUNT, value: {{ .Values.replicaCount | quote }}}
      - {name: MEMBER_PREFIX, value: {{ printf "%s-" $name | quote }}}
      - {name: MEMBER_DOMAIN, value: {{ include "pharos.domain" . | quote }}}
      {{- if eq $script "snapshot" }}
      - {name: SNAPSHOT_DIR, value: /snapshots}
      - {name: SNAPSHOT_COUNT, value: {{ .Values.snapshots.keep | quote }}}
      {{- end }}
      {{- if eq $script "backup" }}
      {{- include "pharos.backupEnv" . | nindent 6 }}
      - {name: RETENTION, value: {{ .Values.continuousBackup.retention | default "7d" | quote }}}
      - {name: SNAPSHOT_INTERVAL, value: {{ .Values.continuousBackup.snapshotInterval | default "6h" | quote }}}
      {{- end }}
      {{- include "pharos.clientEnv" . | nindent 6 }}
    volumeMounts:
      {{- include "pharos.clientMounts" . | nindent 6 }}
      {{- if eq $script "snapshot" }}
      - {name: snapshots, mountPath: /snapshots}
      {{- end }}
      {{- if and (eq $script "backup") .Values.continuousBackup.encryptionSecret }}
      - {name: backup-key, mountPath: /etc/pharos/backup, readOnly: true}
      {{- end }}
volumes:
  {{- include "pharos.clientVolumes" $ | nindent 2 }}
  {{- if and (eq $script "backup") .Values.continuousBackup.encryptionSecret }}
  - {name: backup-key, secret: {secretName: {{ .Values.continuousBackup.encryptionSecret }}}}
  {{- end }}
  {{- if eq $script "snapshot" }}
  - name: snapshots
    persistentVolumeClaim:
      claimName: {{ .Values.snapshots.existingClaim | default (printf "%s-snapshots" $name) }}
  {{- end }}
{{- end }}
{{- end }}
