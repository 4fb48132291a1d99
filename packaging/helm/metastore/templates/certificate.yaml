{{- with .Values.tls.certManager.issuerRef }}
{{- $name := include "metastore.name" $ }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "metastore.metadata" (list $ "") | nindent 2 }}
spec:
  secretName: {{ include "metastore.secret" $ | quote }}
  issuerRef: {{ toJson . }}
  commonName: {{ quote $name }}
  usages: [digital signature, server auth, client auth]
  privateKey:
    algorithm: ECDSA
    encoding: PKCS8
    rotationPolicy: Always
  dnsNames:
    {{- $services := list $name }}
    {{- if include "metastore.hasReplicas" $ }}
    {{- $services = append $services (print $name "-replicas") }}
    {{- end }}
    {{- range $services }}
    - "*.{{ . }}-peers.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}"
    - "{{ . }}"
    - "{{ . }}.{{ $.Release.Namespace }}"
    - "{{ . }}.{{ $.Release.Namespace }}.svc"
    - "{{ . }}.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}"
    {{- end }}
    # For kubectl exec and kubectl port-forward.
    - localhost
  ipAddresses: [127.0.0.1]
{{- end }}
