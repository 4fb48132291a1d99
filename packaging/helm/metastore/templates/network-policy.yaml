{{- if .Values.networkPolicy.enabled }}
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
        - podSelector:
            matchLabels:
              {{- include "metastore.selector" . | nindent 14 }}
      ports:
        - port: {{ .Values.ports.peer }}
{{- end }}
