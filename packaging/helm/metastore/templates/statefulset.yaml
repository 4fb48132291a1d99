{{- include "metastore.each" (list . "metastore.statefulSet") }}

{{- define "metastore.statefulSet" -}}
{{- include "metastore.check" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "metastore.metadata" (list . "") | nindent 2 }}
  annotations:
    # The number of members, also after kubectl scale.
    metastore/members: {{ quote .Values.replicaCount }}
spec:
  replicas: {{ .Values.replicaCount }}
  serviceName: {{ include "metastore.name" . }}-peers
  # No member is ready without a quorum. Upgrades still replace one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "metastore.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- merge (include "metastore.labels" . | fromYaml) (.Values.podLabels | default dict) | toYaml | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      {{- include "metastore.pod" . | nindent 6 }}
      # With a fixed list of members, a stop ends within 9 seconds.
      terminationGracePeriodSeconds: 30
      {{- with .Values.serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      affinity:
        podAntiAffinity:
          {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "metastore.selector" . | fromYaml)) }}
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - {{ toJson $term }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: {{ toJson $term }}
          {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints: {{ toJson . }}
      {{- end }}
      containers:
        - name: metastore
          {{- include "metastore.container" . | nindent 10 }}
          args:
            - serve
            {{- range $flag, $value := include "metastore.flags" . | fromYaml }}
            - {{ printf "--%s=%v" $flag $value | toJson }}
            {{- end }}
            {{- range $flag, $value := .Values.settings }}
            {{- if not (kindIs "invalid" $value) }}
            {{- /* JSON has no exponent in large numbers. Kubernetes would expand a single dollar sign. */}}
            - {{ printf "--%s=%s" $flag (ternary $value (toJson $value) (kindIs "string" $value)) | replace "$" "$$" | toJson }}
            {{- end }}
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            {{- if .Values.enableAuthentication }}
            {{- /* Not a flag, because the manual passes all flags --initial-… to a restore. */}}
            - name: METASTORE_INITIAL_ROOT_PASSWORD_FILE
              value: /etc/metastore/root/password
            {{- end }}
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
          ports:
            {{- range $name, $port := .Values.ports }}
            - name: {{ $name }}
              containerPort: {{ $port }}
            {{- end }}
          # Half an hour, for a long replay of the log or a large snapshot.
          startupProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 10
            failureThreshold: 900
          # A restart does not help a member without a quorum, so only readiness depends on the others.
          livenessProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 10
            failureThreshold: 3
          volumeMounts:
            - name: data
              mountPath: /var/lib/metastore
            {{- if .Values.snapshots.enabled }}
            - name: snapshots
              mountPath: /var/backups/metastore
            {{- end }}
            {{- if .Values.enableAuthentication }}
            - name: root
              mountPath: /etc/metastore/root
              readOnly: true
            {{- end }}
            {{- include "metastore.mounts" . | nindent 12 }}
      volumes:
        {{- include "metastore.volumes" (list . false) | nindent 8 }}
        {{- if .Values.enableAuthentication }}
        - name: root
          secret:
            secretName: {{ quote .Values.rootPasswordSecret }}
            defaultMode: 288 # 0440
            # A member that has its data starts without the secret.
            optional: true
        {{- end }}
        {{- if .Voters }}
        {{- include "metastore.replicaVolume" . | nindent 8 }}
        {{- end }}
        {{- if and .Values.snapshots.enabled .Values.snapshots.existingClaim }}
        - name: snapshots
          persistentVolumeClaim:
            claimName: {{ quote .Values.snapshots.existingClaim }}
        {{- end }}
  {{- if not .Voters }}
  volumeClaimTemplates:
    {{- include "metastore.claim" (list "data" .Values.persistence) | nindent 4 }}
    {{- if and .Values.snapshots.enabled (not .Values.snapshots.existingClaim) }}
    {{- /* Kubernetes refuses a change of the size, so another default would fail the upgrade. */}}
    {{- $snapshots := deepCopy .Values.snapshots }}
    {{- range dig "spec" "volumeClaimTemplates" list (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "metastore.name" .)) }}
    {{- if eq .metadata.name "snapshots" }}
    {{- $_ := set $snapshots "size" .spec.resources.requests.storage }}
    {{- end }}
    {{- end }}
    {{- include "metastore.claim" (list "snapshots" $snapshots) | nindent 4 }}
    {{- end }}
  {{- end }}
{{- end -}}
