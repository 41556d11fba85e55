{{- /*
The secrets that the values do not name are generated once. Like the volumes, they outlast the release. They are
immutable, so that a tool that cannot look them up, such as Argo CD, cannot replace them with new random values.
*/}}
{{- $name := include "pharos.fullname" . }}
{{- $pods := printf "*.%s" (include "pharos.domain" .) }}
{{- $service := printf "%s.%s" $name .Release.Namespace }}
{{- $hosts := dict "peer" (list $pods) "client" (concat (list $pods $name $service (printf "%s.svc" $service) (printf "%s.svc.%s" $service .Values.clusterDomain) "localhost") .Values.tls.aliases) }}
{{- range $use, $given := dict "auth" .Values.auth.existingSecret "client" .Values.tls.clientSecret "peer" .Values.tls.peerSecret }}
{{- $secret := include (printf "pharos.%sSecret" $use) $ }}
{{- if and $secret (not $given) }}
{{- $existing := lookup "v1" "Secret" $.Release.Namespace $secret }}
{{- if and (not $existing) (lookup "apps/v1" "StatefulSet" $.Release.Namespace $name) }}
{{- fail (printf "the running cluster has no secret %s, and a generated one would not match it; name your own secret, or keep auth.insecure, tls.insecureClients and tls.insecurePeers as they were" $secret) }}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $secret }}
  labels: {{- include "pharos.labels" $ | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
immutable: true
data:
  {{- if $existing }}
  {{- toYaml $existing.data | nindent 2 }}
  {{- else if eq $use "auth" }}
  {{ $.Values.auth.existingSecretPasswordKey }}: {{ randAlphaNum 32 | b64enc }}
  backup-password: {{ randAlphaNum 32 | b64enc }}
  {{- else }}
  {{- /* The key of the CA is discarded, so it can never sign another certificate. */}}
  {{- $ca := genCA (printf "%s %s CA" $name $use) 3650 }}
  {{- $certificate := genSignedCert $name (list "127.0.0.1") (get $hosts $use) 3650 $ca }}
  {{ $.Values.tls.caFilename }}: {{ $ca.Cert | b64enc }}
  {{ $.Values.tls.certFilename }}: {{ $certificate.Cert | b64enc }}
  {{ $.Values.tls.keyFilename }}: {{ $certificate.Key | b64enc }}
  {{- end }}
{{- end }}
{{- end }}
