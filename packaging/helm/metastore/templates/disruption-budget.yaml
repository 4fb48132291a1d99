{{- include "metastore.each" (list . "metastore.disruptionBudget") }}

{{- define "metastore.disruptionBudget" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "metastore.metadata" (list . "") | nindent 2 }}
spec:
  maxUnavailable: 1
  {{- if .Voters }}
  unhealthyPodEvictionPolicy: AlwaysAllow
  {{- end }}
  selector:
    matchLabels:
      {{- include "metastore.selector" . | nindent 6 }}
{{- end -}}
