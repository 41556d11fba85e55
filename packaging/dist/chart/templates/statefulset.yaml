{{- define "pharos.memberEnv" -}}
{{- $host := printf "$(PHAROS_NAME).%s" (include "pharos.domain" .) }}
{{- $client := include "pharos.clientScheme" . }}
{{- $peer := include "pharos.peerScheme" . }}
{{- $tls := .Values.tls -}}
envFrom:
  - configMapRef:
      name: {{ include "pharos.fullname" . }}-members
  - configMapRef:
      name: {{ include "pharos.fullname" . }}-founding
      optional: true
env:
  - {name: PHAROS_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
  - {name: PHAROS_DATA_DIR, value: "{{ .Values.persistence.mountPath }}/{{ .Values.persistence.folder }}"}
  - {name: PHAROS_AUTO_JOIN, value: "true"}
  - {name: PHAROS_LISTEN_CLIENT_URLS, value: "{{ $client }}://0.0.0.0:2379"}
  - {name: PHAROS_LISTEN_PEER_URLS, value: "{{ $peer }}://0.0.0.0:2380"}
  - {name: PHAROS_LISTEN_METRICS_URLS, value: "http://0.0.0.0:2381"}
  - {name: PHAROS_ADVERTISE_CLIENT_URLS, value: "{{ $client }}://{{ $host }}:2379"}
  - {name: PHAROS_INITIAL_ADVERTISE_PEER_URLS, value: "{{ $peer }}://{{ $host }}:2380"}
  {{- if .Values.auth.existingSecret }}
  - {name: PHAROS_DISCOVERY_USER, value: root}
  - name: PHAROS_DISCOVERY_PASSWORD
    {{- include "pharos.rootPassword" . | nindent 4 }}
  {{- end }}
  {{- if $tls.clientSecret }}
  - {name: PHAROS_CERT_FILE, value: /etc/pharos/client/{{ $tls.certFilename }}}
  - {name: PHAROS_KEY_FILE, value: /etc/pharos/client/{{ $tls.keyFilename }}}
  - {name: PHAROS_DISCOVERY_CACERT, value: /etc/pharos/client/{{ $tls.caFilename }}}
  - {name: PHAROS_DISCOVERY_CERT, value: /etc/pharos/client/{{ $tls.certFilename }}}
  - {name: PHAROS_DISCOVERY_KEY, value: /etc/pharos/client/{{ $tls.keyFilename }}}
  {{- if $tls.clientCertAuth }}
  - {name: PHAROS_TRUSTED_CA_FILE, value: /etc/pharos/client/{{ $tls.caFilename }}}
  - {name: PHAROS_CLIENT_CERT_AUTH, value: "true"}
  {{- end }}
  {{- end }}
  {{- if $tls.peerSecret }}
  - {name: PHAROS_PEER_CERT_FILE, value: /etc/pharos/peer/{{ $tls.certFilename }}}
  - {name: PHAROS_PEER_KEY_FILE, value: /etc/pharos/peer/{{ $tls.keyFilename }}}
  - {name: PHAROS_PEER_TRUSTED_CA_FILE, value: /etc/pharos/peer/{{ $tls.caFilename }}}
  - {name: PHAROS_PEER_CLIENT_CERT_AUTH, value: "true"}
  {{- end }}
  {{- range $variable, $value := .Values.env }}
  {{- if not (kindIs "invalid" $value) }}
  {{- /* Helm would print a large number with an exponent. */}}
  - {name: {{ $variable }}, value: {{ ternary (toJson $value) $value (kindIs "float64" $value) | toString | quote }}}
  {{- end }}
  {{- end }}
{{- end }}

{{- if not (or .Values.tls.peerSecret .Values.tls.insecurePeers) }}
{{- fail "without peer TLS, any process that can reach the peer port can take control of the cluster; set tls.peerSecret (see docs/operate/kubernetes.md), or tls.insecurePeers=true for a trial or a cluster that already runs without peer TLS" }}
{{- end }}
{{- if and .Values.tls.clientCertAuth (not .Values.tls.clientSecret) }}{{ fail "tls.clientCertAuth requires tls.clientSecret" }}{{ end }}
{{- if and .Release.IsInstall .Values.restore.file (not .Values.restore.claim) }}{{ fail "restore.file requires restore.claim" }}{{ end }}
{{- $name := include "pharos.fullname" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "pharos.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicaCount }}
  serviceName: {{ $name }}-headless
  # No member is ready until a quorum of the pods is running.
  podManagementPolicy: Parallel
  # Kubernetes DNS may return a pod's old address for 30 seconds. A rolling update must wait this long between pods.
  minReadySeconds: 30
  selector:
    matchLabels: {{- include "pharos.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "pharos.selectorLabels" . | nindent 8 }}
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      {{- include "pharos.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: 60
      priorityClassName: {{ .Values.priorityClassName | quote }}
      topologySpreadConstraints: {{ toJson .Values.topologySpreadConstraints }}
      {{- $apart := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "pharos.selectorLabels" . | fromYaml)) }}
      {{- if .Values.affinity }}
      affinity: {{ toJson .Values.affinity }}
      {{- else if eq .Values.podAntiAffinity "hard" }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution: [{{ toJson $apart }}]
      {{- else }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution: [{weight: 100, podAffinityTerm: {{ toJson $apart }}}]
      {{- end }}
      {{- if or .Values.restore.claim .Values.restore.fromContinuousBackup }}
      initContainers:
        - name: restore
          {{- include "pharos.container" . | nindent 10 }}
          command: {{ include "pharos.script" (dict "root" . "script" "restore") }}
          resources: {{ toJson .Values.resources }}
          {{- include "pharos.memberEnv" . | nindent 10 }}
            - {name: MOMENT, value: {{ .Values.restore.to | default "" | quote }}}
            - {name: LEASE_WAIT, value: {{ .Values.restore.leaseWait | default "60s" | quote }}}
            {{- if .Values.restore.claim }}
            - {name: BACKUP, value: "/snapshots/{{ required "restore.claim requires restore.file" .Values.restore.file }}"}
            {{- else }}
            {{- include "pharos.backupEnv" . | nindent 12 }}
            {{- end }}
          volumeMounts:
            - {name: data, mountPath: {{ .Values.persistence.mountPath }}}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.restore.claim }}
            - {name: snapshots, mountPath: /snapshots, readOnly: true}
            {{- else if .Values.continuousBackup.encryptionSecret }}
            - {name: backup-key, mountPath: /etc/pharos/backup, readOnly: true}
            {{- end }}
      {{- end }}
      containers:
        - name: pharos
          {{- include "pharos.container" . | nindent 10 }}
          resources: {{ toJson .Values.resources }}
          {{- include "pharos.memberEnv" . | nindent 10 }}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: metrics, containerPort: 2381}
          # A member opens this port when it has reached a quorum. Restarting the member would not speed this up.
          startupProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 1800
          livenessProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          # The delay lets the members reconnect before a rolling update stops the next one.
          readinessProbe:
            initialDelaySeconds: 10
            httpGet: {path: /readyz, port: metrics}
            periodSeconds: 5
            timeoutSeconds: 5
          volumeMounts:
            - {name: data, mountPath: {{ .Values.persistence.mountPath }}}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.tls.clientSecret }}
            - {name: client-tls, mountPath: /etc/pharos/client, readOnly: true}
            {{- end }}
            {{- if .Values.tls.peerSecret }}
            - {name: peer-tls, mountPath: /etc/pharos/peer, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        {{- with .Values.tls.clientSecret }}
        - {name: client-tls, secret: {secretName: {{ . }}}}
        {{- end }}
        {{- with .Values.tls.peerSecret }}
        - {name: peer-tls, secret: {secretName: {{ . }}}}
        {{- end }}
        {{- with .Values.restore.claim }}
        - {name: snapshots, persistentVolumeClaim: {claimName: {{ . }}, readOnly: true}}
        {{- end }}
        {{- if and .Values.restore.fromContinuousBackup .Values.continuousBackup.encryptionSecret }}
        - {name: backup-key, secret: {secretName: {{ .Values.continuousBackup.encryptionSecret }}}}
        {{- end }}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
