{{- /*
Removes the surplus members before their pods go. Helm leaves the job out of upgrades that do not shrink the cluster.
For a rollback and for "helm template" the present size is unknown, so the job reads it from members.yaml. Argo CD runs
the job before every sync, also before the first one, when none of its volumes' sources exists.
*/ -}}
{{- $name := include "metastore.name" . -}}
{{- $count := int .Values.replicaCount -}}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
{{- $shrinks := or (not $running) (gt (dig "metadata" "annotations" "metastore/members" 0 $running | int) $count) -}}
{{- $fewerReplicas := false -}}
{{- if include "metastore.hasReplicas" . -}}
{{- $replicas := lookup "apps/v1" "StatefulSet" .Release.Namespace (print $name "-replicas") -}}
{{- $fewerReplicas = gt (dig "metadata" "annotations" "metastore/members" 0 $replicas | int) (int .Values.readReplicas.count) -}}
{{- end -}}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "metastore.metadata" (list . "-scale-down") | nindent 2 }}
  annotations:
    helm.sh/hook: {{ if or $shrinks $fewerReplicas }}pre-upgrade,{{ end }}pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  # Below Helm's timeout, so that the job does not run after its upgrade has failed.
  activeDeadlineSeconds: 270
  template:
    metadata:
      labels:
        {{- merge (dict "app.kubernetes.io/component" "scale-down") (include "metastore.labels" . | fromYaml) | toYaml | nindent 8 }}
    spec:
      {{- include "metastore.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: metastore
          {{- include "metastore.container" . | nindent 10 }}
          args:
            - member
            - keep
            {{- range until $count }}
            - {{ $name }}-{{ . }}
            {{- end }}
            - --yes
            - --endpoints={{ include "metastore.endpoints" . }}
            {{- /* An earlier chart has no ConfigMap, and without pods it would look like no installation. */}}
            {{- if or (not $running) (not $shrinks) (lookup "v1" "ConfigMap" .Release.Namespace (print $name "-members")) }}
            - --deployed=/etc/metastore/members/urls
            {{- end }}
            {{- if include "metastore.hasReplicas" . }}
            - --remove-replicas=/etc/metastore/members/replicas-from-{{ int .Values.readReplicas.count }}
            {{- end }}
            {{- if .Values.tls.enabled }}
            - --cacert=/etc/metastore/tls/ca.crt
            - --cert=/etc/metastore/tls/tls.crt
            - --key=/etc/metastore/tls/tls.key
            {{- end }}
            {{- if .Values.rootPasswordSecret }}
            - --user=root
            - --password-file=/etc/metastore/root/password
            {{- end }}
          volumeMounts:
            {{- include "metastore.mounts" . | nindent 12 }}
            - name: members
              mountPath: /etc/metastore/members
              readOnly: true
            {{- if .Values.rootPasswordSecret }}
            - name: root
              mountPath: /etc/metastore/root
              readOnly: true
            {{- end }}
      volumes:
        {{- include "metastore.volumes" (list . true) | nindent 8 }}
        - name: members
          configMap:
            name: {{ $name }}-members
            optional: true
        {{- with .Values.rootPasswordSecret }}
        - name: root
          secret:
            secretName: {{ quote . }}
            optional: true
        {{- end }}
