{{- define "pharos.defaultEnv" -}}
{{- $host := printf "$(PHAROS_NAME).%s" (include "pharos.domain" .) }}
{{- $client := include "pharos.clientScheme" . }}
{{- $peer := include "pharos.peerScheme" . }}
{{- $tls := .Values.tls -}}
- {name: PHAROS_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
- {name: PHAROS_DATA_DIR, value: "{{ .Values.persistence.mountPath }}/{{ .Values.persistence.directory }}"}
- {name: PHAROS_AUTO_JOIN, value: "true"}
- {name: PHAROS_LISTEN_CLIENT_URLS, value: "{{ $client }}://0.0.0.0:2379"}
- {name: PHAROS_LISTEN_PEER_URLS, value: "{{ $peer }}://0.0.0.0:2380"}
- {name: PHAROS_LISTEN_METRICS_URLS, value: "http://0.0.0.0:2381"}
- {name: PHAROS_ADVERTISE_CLIENT_URLS, value: "{{ $client }}://{{ $host }}:2379"}
- {name: PHAROS_INITIAL_ADVERTISE_PEER_URLS, value: "{{ $peer }}://{{ $host }}:2380"}
- {name: ETCDCTL_ENDPOINTS, value: "{{ $client }}://{{ $host }}:2379"}
{{- include "pharos.clientEnv" . | nindent 0 }}
{{- if include "pharos.authSecret" . }}
- {name: PHAROS_BOOTSTRAP_FILE, value: /tmp/bootstrap}
{{- /* A member logs in to join only if its peers run etcd, or do not use TLS. */}}
- {name: PHAROS_DISCOVERY_USER, value: root}
- {name: PHAROS_DISCOVERY_PASSWORD_FILE, value: /etc/pharos/auth/{{ .Values.auth.existingSecretPasswordKey }}}
{{- end }}
{{- if include "pharos.clientSecret" . }}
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
{{- if include "pharos.peerSecret" . }}
- {name: PHAROS_PEER_CERT_FILE, value: /etc/pharos/peer/{{ $tls.certFilename }}}
- {name: PHAROS_PEER_KEY_FILE, value: /etc/pharos/peer/{{ $tls.keyFilename }}}
- {name: PHAROS_PEER_TRUSTED_CA_FILE, value: /etc/pharos/peer/{{ $tls.caFilename }}}
- {name: PHAROS_PEER_CLIENT_CERT_AUTH, value: "true"}
{{- if not $tls.peerSecret }}
{{- /* The generated CA has signed only the members' certificate, so their addresses need no check. */}}
- {name: PHAROS_PEER_SKIP_CLIENT_SAN_VERIFICATION, value: "true"}
{{- end }}
{{- end }}
- {name: PHAROS_AUDIT_LOG, value: {{ .Values.persistence.mountPath }}/audit.log}
{{- end }}

{{/* The values replace the defaults by name, because the API server rejects a variable that appears twice. */}}
{{- define "pharos.memberEnv" -}}
envFrom:
  - configMapRef:
      name: {{ include "pharos.fullname" . }}-members
  - configMapRef:
      name: {{ include "pharos.fullname" . }}-founding
      optional: true
env:
  {{- range include "pharos.defaultEnv" . | fromYamlArray }}
  {{- if not (hasKey $.Values.env .name) }}
  - {{ toJson . }}
  {{- end }}
  {{- end }}
  {{- range $variable, $value := .Values.env }}
  {{- if not (kindIs "invalid" $value) }}
  {{- /* Helm would print a large number with an exponent. */}}
  - {name: {{ $variable }}, value: {{ ternary (toJson $value) $value (kindIs "float64" $value) | toString | quote }}}
  {{- end }}
  {{- end }}
{{- end }}

{{- if and .Values.tls.clientCertAuth (not .Values.tls.clientSecret) }}{{ fail "tls.clientCertAuth requires tls.clientSecret" }}{{ end }}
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
      containers:
        - name: pharos
          command: {{ include "pharos.script" (dict "root" . "script" "start") }}
          {{- include "pharos.container" . | nindent 10 }}
          resources: {{ toJson .Values.resources }}
          {{- include "pharos.memberEnv" . | nindent 10 }}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: metrics, containerPort: 2381}
          # A member opens this port when it has reached a quorum, or while it waits after a restore. Restarting the
          # member would not speed this up.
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
            {{- include "pharos.clientMounts" . | nindent 12 }}
            {{- if include "pharos.peerSecret" . }}
            - {name: peer-tls, mountPath: /etc/pharos/peer, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        {{- include "pharos.clientVolumes" (dict "root" . "script" "start") | nindent 8 }}
        {{- with include "pharos.peerSecret" . }}
        - {name: peer-tls, secret: {secretName: {{ . }}}}
        {{- end }}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec: {{- include "pharos.dataClaim" . | nindent 8 }}
