apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "metastore.metadata" (list . "") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "metastore.selector" . | nindent 6 }}
