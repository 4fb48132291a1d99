{{- if .Values.monitoring.serviceMonitor }}
{{- include "metastore.each" (list . "metastore.serviceMonitor") }}
{{- end }}
{{- if .Values.monitoring.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "metastore.metadata" (list . "") | nindent 2 }}
    {{- with .Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  {{- .Files.Get "monitoring/alerts.yaml" | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "metastore.metadata" (list . "-dashboard") | nindent 2 }}
    grafana_dashboard: "1"
data:
  metastore.json: {{ .Files.Get "monitoring/dashboard.json" | toJson }}
{{- end }}

{{- define "metastore.serviceMonitor" -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "metastore.metadata" (list . "") | nindent 2 }}
    {{- with .Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels:
      {{- include "metastore.selector" . | nindent 6 }}
  endpoints:
    # Only the headless Service has this port, and it also lists members that are not ready.
    - port: metrics
      interval: {{ .Values.monitoring.interval }}
      {{- with .Voters }}
      # The alerts count each job as one cluster, so the replicas get the voters' job.
      relabelings:
        - action: replace
          targetLabel: job
          replacement: {{ include "metastore.name" . }}-peers
      {{- end }}
{{- end -}}
