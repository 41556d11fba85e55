{{- /* A restore is part of an installation. A job fills the first volume, and the other members then join that member. */}}
{{- $name := include "pharos.fullname" . }}
{{- $restore := .Values.restore }}
{{- $members := lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-members" $name) }}
{{- /* Every namespace has the ConfigMap kube-root-ca.crt, but a dry run finds nothing. */}}
{{- $canLookUp := or $members (lookup "v1" "ConfigMap" .Release.Namespace "kube-root-ca.crt") }}
{{- if and (or $restore.id $restore.claim $restore.file $restore.fromContinuousBackup) (not (and $restore.id (or (and $restore.claim $restore.file) $restore.fromContinuousBackup))) }}
{{- fail "a restore needs restore.id, and either restore.claim with restore.file, or restore.fromContinuousBackup" }}
{{- else if and $restore.file $restore.fromContinuousBackup }}
{{- fail "restore.file and restore.fromContinuousBackup are both set; unset one of them" }}
{{- else if and $restore.id .Release.IsUpgrade $canLookUp (ne (dig "data" "INSTALLED_RESTORE" "" $members) $restore.id) }}
{{- fail "an upgrade cannot restore, because all members must stop first; uninstall the release, which keeps its data, and install it with these values" }}
{{- else if and $restore.id .Release.IsInstall }}
{{- if .Values.clusterState }}
{{- fail "a restore needs Helm's hooks; run helm install with --set clusterState= (empty), or unset the values under restore" }}
{{- end }}
{{- range $i := until 7 }}
{{- if lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" $name $i) }}
{{- fail (printf "the pod %s-%d of the old cluster still exists; wait until it has stopped, and try again" $name $i) }}
{{- end }}
{{- end }}
{{- if not (lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name)) }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $name }}-0
  labels: {{- include "pharos.selectorLabels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install
    helm.sh/hook-weight: "-2"
    # The default policy would delete an existing claim.
    helm.sh/hook-delete-policy: hook-failed
spec: {{- include "pharos.dataClaim" . | nindent 2 }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-restore
  annotations:
    helm.sh/hook: pre-install
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      {{- include "pharos.pod" . | nindent 6 }}
      containers:
        - name: restore
          {{- include "pharos.container" . | nindent 10 }}
          command: {{ include "pharos.script" (dict "root" . "script" "restore") }}
          resources: {{ toJson .Values.resources }}
          env:
            - {name: DATA, value: "{{ .Values.persistence.mountPath }}/{{ .Values.persistence.directory }}"}
            - {name: FIRST_MEMBER, value: "{{ $name }}-0={{ include "pharos.peerScheme" . }}://{{ $name }}-0.{{ include "pharos.domain" . }}:2380"}
            - {name: RESTORE_ID, value: {{ $restore.id | quote }}}
            - {name: MOMENT, value: {{ $restore.to | default "" | quote }}}
            - {name: COUNTERS, value: {{ $restore.counters | quote }}}
            - {name: USERS, value: {{ $restore.users | quote }}}
            - {name: LEASE_WAIT, value: {{ $restore.leaseWait | quote }}}
            {{- with .Values.env.PHAROS_HEAP }}
            - {name: PHAROS_HEAP, value: {{ . | quote }}}
            {{- end }}
            {{- if $restore.fromContinuousBackup }}
            {{- include "pharos.backupEnv" . | nindent 12 }}
            {{- else }}
            - {name: BACKUP, value: "/snapshots/{{ $restore.file }}"}
            {{- end }}
          volumeMounts:
            - {name: data, mountPath: {{ .Values.persistence.mountPath }}}
            - {name: tmp, mountPath: /tmp}
            {{- if not $restore.fromContinuousBackup }}
            - {name: snapshots, mountPath: /snapshots, readOnly: true}
            {{- else if .Values.continuousBackup.encryptionSecret }}
            - {name: backup-key, mountPath: /etc/pharos/backup, readOnly: true}
            {{- end }}
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: data-{{ $name }}-0}}
        - {name: tmp, emptyDir: {}}
        {{- if not $restore.fromContinuousBackup }}
        - {name: snapshots, persistentVolumeClaim: {claimName: {{ $restore.claim }}, readOnly: true}}
        {{- else if .Values.continuousBackup.encryptionSecret }}
        - {name: backup-key, secret: {secretName: {{ .Values.continuousBackup.encryptionSecret }}}}
        {{- end }}
{{- end }}
