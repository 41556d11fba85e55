{{- /* "helm upgrade --reuse-values" from an earlier chart does not include the default value. */}}
{{- if dig "enabled" true (.Values.networkPolicy | default dict) }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "pharos.fullname" . }}
  labels: {{- include "pharos.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "pharos.selectorLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 2379}, {port: 2381}]
      from:
        - podSelector: {}
        {{- with dig "clientsFrom" list (.Values.networkPolicy | default dict) }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    - ports: [{port: 2380}]
      from:
        - podSelector:
            matchLabels: {{- include "pharos.selectorLabels" . | nindent 14 }}
{{- end }}
