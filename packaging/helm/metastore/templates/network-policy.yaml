{{- if .Values.networkPolicy.enabled }}
{{- include "metastore.each" (list . "metastore.networkPolicy") }}
{{- end }}

{{- define "metastore.networkPolicy" -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "metastore.metadata" (list . "") | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "metastore.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: {{ .Values.ports.client }}
        - port: {{ .Values.ports.metrics }}
    - from:
        {{- $selector := include "metastore.selector" (.Voters | default .) | fromYaml }}
        - podSelector:
            matchLabels: {{ toJson $selector }}
        {{- if include "metastore.hasReplicas" . }}
        - podSelector:
            matchLabels: {{ set $selector "app.kubernetes.io/component" "replica" | toJson }}
        {{- end }}
      ports:
        - port: {{ .Values.ports.peer }}
{{- end -}}
