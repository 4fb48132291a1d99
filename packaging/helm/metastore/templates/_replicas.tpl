{{/*
Is not empty if the release has the objects for read replicas, even with no pods.
After an upgrade with --reuse-values from an earlier chart, each key of readReplicas may be missing.
*/}}
{{- define "metastore.hasReplicas" -}}
{{- if not (kindIs "invalid" (.Values.readReplicas | default dict).count) }}true{{ end -}}
{{- end -}}

{{/*
Renders a template for the voters, and again for the read replicas. The argument is a list of the context and the
template's name. The context of the replicas has their values in place of the voters', and the original one in .Voters.
*/}}
{{- define "metastore.each" -}}
{{- $root := first . -}}
{{ include (last .) $root }}
{{- if include "metastore.hasReplicas" $root }}
{{- $own := $root.Values.readReplicas }}
{{- $settings := dict }}
{{- range list $root.Values.settings $own.settings }}
{{- range $flag, $value := . }}{{ $_ := set $settings $flag $value }}{{ end }}
{{- end }}
{{- $values := omit $root.Values "topologySpreadConstraints" }}
{{- $_ := set $values "replicaCount" $own.count }}
{{- $_ = set $values "settings" $settings }}
{{- $_ = set $values "resources" ($own.resources | default $root.Values.resources) }}
{{- $_ = set $values "persistence" (dict "size" ($own.size | default $root.Values.persistence.size) "storageClass" $own.storageClass) }}
{{- $_ = set $values "snapshots" (dict "enabled" false) }}
{{- $_ = set $values "antiAffinity" "preferred" }}
---
{{ include (last .) (dict "Values" $values "Release" $root.Release "Chart" $root.Chart "Voters" $root) }}
{{- end }}
{{- end -}}

{{/* The volume of a replica. It ends with its pod, so a new pod never has the data of a removed replica. */}}
{{- define "metastore.replicaVolume" -}}
- name: data
  {{- if .Values.persistence.storageClass }}
  ephemeral:
    volumeClaimTemplate:
      spec: {{ (include "metastore.claim" (list "data" .Values.persistence) | fromYamlArray | first).spec | toJson }}
  {{- else }}
  emptyDir:
    sizeLimit: {{ .Values.persistence.size }}
  {{- end }}
{{- end -}}
