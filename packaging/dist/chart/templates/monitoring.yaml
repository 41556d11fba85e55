{{- $name := include "pharos.fullname" . -}}
{{- if .Values.monitoring.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  labels: {{- merge (include "pharos.labels" . | fromYaml) .Values.monitoring.labels | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "pharos.selectorLabels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      relabelings:
        # The address of a pod changes with each restart.
        - {sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
{{- end }}
{{- if and .Values.monitoring.enabled .Values.monitoring.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels: {{- merge (include "pharos.labels" . | fromYaml) .Values.monitoring.labels | toYaml | nindent 4 }}
spec: {{- .Files.Get "monitoring/alerts.yaml" | replace "file:///opt/pharos/docs" .Values.monitoring.docsUrl | nindent 2 }}
{{- end }}
{{- if and .Values.monitoring.enabled .Values.monitoring.dashboards }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboards
  labels: {{- include "pharos.labels" . | nindent 4 }}
    grafana_dashboard: "1"
data: {{- (.Files.Glob "monitoring/*.json").AsConfig | nindent 2 }}
{{- end }}
