{{- /* The job in scale-down.yaml runs before this object changes, and so reads the members from before an upgrade. */ -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "metastore.metadata" (list . "-members") | nindent 2 }}
data:
  urls: |
    {{- include "metastore.endpoints" . | replace "," "\n" | nindent 4 }}
  {{- if include "metastore.hasReplicas" . }}
  {{- /* For each lower number of read replicas, the names of those that would go. */}}
  {{- $count := int .Values.readReplicas.count }}
  {{- range $staying := until $count }}
  replicas-from-{{ $staying }}: |
    {{- range untilStep $staying $count 1 }}
    {{ include "metastore.name" $ }}-replicas-{{ . }}
    {{- end }}
  {{- end }}
  {{- end }}
