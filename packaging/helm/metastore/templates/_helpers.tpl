{{/* The name of the StatefulSet and of its Service: that of the voters, or that of the read replicas (_replicas.tpl). */}}
{{- define "metastore.name" -}}
{{- .Values.fullnameOverride | default (ternary .Release.Name (printf "%s-metastore" .Release.Name) (contains "metastore" .Release.Name)) -}}
{{- if .Voters }}-replicas{{ end -}}
{{- end -}}

{{/* The domain of the members' host names. */}}
{{- define "metastore.domain" -}}
{{ include "metastore.name" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{- define "metastore.scheme" -}}
{{ ternary "https" "http" .Values.tls.enabled }}
{{- end -}}

{{/* The members' client URLs, separated by commas. */}}
{{- define "metastore.endpoints" -}}
{{- range until (int .Values.replicaCount) -}}
{{ if . }},{{ end }}{{ include "metastore.scheme" $ }}://{{ include "metastore.name" $ }}-{{ . }}.{{ include "metastore.domain" $ }}:{{ $.Values.ports.client }}
{{- end -}}
{{- end -}}

{{- define "metastore.secret" -}}
{{ .Values.tls.secretName | default (printf "%s-tls" (include "metastore.name" (.Voters | default .))) }}
{{- end -}}

{{- define "metastore.selector" -}}
app.kubernetes.io/name: metastore
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: {{ if .Voters }}replica{{ else }}member{{ end }}
{{- end -}}

{{- define "metastore.labels" -}}
{{ include "metastore.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{/* The first lines of an object's metadata. The argument is a list of the context and a suffix for the name. */}}
{{- define "metastore.metadata" -}}
{{- $root := first . -}}
name: {{ print (include "metastore.name" $root) (last .) | quote }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- include "metastore.labels" $root | nindent 2 }}
{{- end -}}

{{/* What the pods of members and of jobs have in common. */}}
{{- define "metastore.pod" -}}
automountServiceAccountToken: false
{{- /* The variables of a Service named metastore or etcd would look like settings. */}}
enableServiceLinks: false
{{- with .Values.podSecurityContext }}
securityContext: {{ toJson . }}
{{- end }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- end -}}

{{- define "metastore.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
command: [metastore]
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- with .Values.resources }}
resources: {{ toJson . }}
{{- end }}
{{- end -}}

{{/* Without subPath, so that a renewed certificate reaches the running member. */}}
{{- define "metastore.mounts" -}}
- name: tmp
  mountPath: /tmp
{{- if .Values.tls.enabled }}
- name: tls
  mountPath: /etc/metastore/tls
  readOnly: true
{{- end }}
{{- end -}}

{{/* The argument is a list of the context, and whether the pod starts without its secret. */}}
{{- define "metastore.volumes" -}}
- name: tmp
  emptyDir: {}
{{- if (first .).Values.tls.enabled }}
- name: tls
  secret:
    secretName: {{ include "metastore.secret" (first .) | quote }}
    defaultMode: 288 # 0440
    {{- if last . }}
    optional: true
    {{- end }}
{{- end }}
{{- end -}}

{{/* A claim template. The argument is a list of its name and its values. */}}
{{- define "metastore.claim" -}}
- metadata:
    name: {{ first . }}
  spec:
    accessModes: [ReadWriteOnce]
    {{- with (last .).storageClass }}
    storageClassName: {{ quote . }}
    {{- end }}
    resources:
      requests:
        storage: {{ (last .).size }}
{{- end -}}
