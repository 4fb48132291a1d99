{{/* The flags that follow from the values, as a map. All members have the same, except for their pod's name (ADR 61). */}}
{{- define "metastore.flags" -}}
{{- $voters := .Voters | default . -}}
{{- $name := include "metastore.name" $voters -}}
{{- $votersDomain := include "metastore.domain" $voters -}}
{{- $domain := include "metastore.domain" . -}}
{{- $scheme := include "metastore.scheme" . -}}
{{- $ports := .Values.ports -}}
{{- $members := list -}}
{{- range until (int $voters.Values.replicaCount) -}}
{{- $members = append $members (printf "%s-%d=%s://%s-%d.%s:%v" $name . $scheme $name . $votersDomain $ports.peer) -}}
{{- end -}}
name: $(POD_NAME)
data-dir: /var/lib/metastore/data
{{- if .Voters }}
replica: true
{{- end }}
initial-cluster-state: auto
initial-cluster: {{ join "," $members | quote }}
initial-cluster-token: "{{ .Release.Namespace }}/{{ $name }}"
initial-advertise-peer-urls: "{{ $scheme }}://$(POD_NAME).{{ $domain }}:{{ $ports.peer }}"
advertise-client-urls: "{{ $scheme }}://$(POD_NAME).{{ $domain }}:{{ $ports.client }}"
listen-peer-urls: "{{ $scheme }}://{{ .Values.listenAddress }}:{{ $ports.peer }}"
listen-client-urls: "{{ $scheme }}://{{ .Values.listenAddress }}:{{ $ports.client }}"
listen-metrics-urls: "http://{{ .Values.listenAddress }}:{{ $ports.metrics }}"
{{- if .Values.snapshots.enabled }}
snapshot-dir: /var/backups/metastore
snapshot-schedule: {{ quote .Values.snapshots.schedule }}
snapshot-keep: {{ quote .Values.snapshots.keep }}
{{- end }}
{{- if and .Values.allowAnonymousClients (not (and .Values.tls.enabled .Values.tls.clientAuth)) }}
client-cert-auth: false
{{- end }}
{{- if .Values.tls.enabled }}
cert-file: /etc/metastore/tls/tls.crt
key-file: /etc/metastore/tls/tls.key
{{- if .Values.tls.clientAuth }}
trusted-ca-file: /etc/metastore/tls/ca.crt
client-cert-auth: true
{{- end }}
peer-cert-file: /etc/metastore/tls/tls.crt
peer-key-file: /etc/metastore/tls/tls.key
peer-trusted-ca-file: /etc/metastore/tls/ca.crt
peer-client-cert-auth: true
{{- /* A new pod has no reverse DNS record yet. A member is whoever has a certificate for the first member's name. */}}
peer-skip-client-san-verification: true
peer-cert-allowed-hostname: "{{ $name }}-0.{{ $votersDomain }}"
{{- end }}
{{- end -}}
