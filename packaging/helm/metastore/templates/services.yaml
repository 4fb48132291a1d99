{{- include "metastore.each" (list . "metastore.services") }}

{{- define "metastore.services" -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "metastore.metadata" (list . "") | nindent 2 }}
spec:
  selector:
    {{- include "metastore.selector" . | nindent 4 }}
  ports:
    - name: client
      port: {{ .Values.ports.client }}
      targetPort: client
---
apiVersion: v1
kind: Service
metadata:
  {{- include "metastore.metadata" (list . "-peers") | nindent 2 }}
spec:
  clusterIP: None
  # Members must find each other before they are ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "metastore.selector" . | nindent 4 }}
  ports:
    {{- range $name, $port := .Values.ports }}
    - name: {{ $name }}
      port: {{ $port }}
      targetPort: {{ $name }}
    {{- end }}
{{- end -}}
