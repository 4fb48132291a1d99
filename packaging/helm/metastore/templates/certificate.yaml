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
    - "*.{{ include "metastore.domain" $ }}"
    - "{{ $name }}"
    - "{{ $name }}.{{ $.Release.Namespace }}"
    - "{{ $name }}.{{ $.Release.Namespace }}.svc"
    - "{{ $name }}.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}"
    # For kubectl exec and kubectl port-forward.
    - localhost
  ipAddresses: [127.0.0.1]
{{- end }}
