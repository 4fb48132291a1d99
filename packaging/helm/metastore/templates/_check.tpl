{{/* Refuses values that the schema cannot judge. */}}
{{- define "metastore.check" -}}
{{- $name := include "metastore.name" . -}}
{{- $prefix := ternary "" "readReplicas." (empty .Voters) -}}
{{- if or (gt (len $name) 52) (not (regexMatch "^[a-z][-a-z0-9]*$" $name)) -}}
{{- fail (printf "the name %q must begin with a letter and have at most 52 letters, digits and dashes: set fullnameOverride" $name) -}}
{{- end -}}

{{- if ne (values .Values.ports | toStrings | uniq | len) 3 -}}
{{- fail (printf "ports must differ from each other, but are %s" (toJson .Values.ports)) -}}
{{- end -}}

{{- $tls := .Values.tls -}}
{{- $issuer := $tls.certManager.issuerRef -}}
{{- if and $tls.enabled (eq (empty $tls.secretName) (empty $issuer)) -}}
{{- fail "tls.enabled needs either tls.secretName or tls.certManager.issuerRef" -}}
{{- else if and (not $tls.enabled) (or $tls.secretName $issuer) -}}
{{- fail "tls.secretName and tls.certManager.issuerRef need tls.enabled=true" -}}
{{- else if and $issuer (not $issuer.name) -}}
{{- fail "tls.certManager.issuerRef.name is missing" -}}
{{- end -}}

{{- if and .Values.enableAuthentication (not .Values.rootPasswordSecret) -}}
{{- fail "enableAuthentication needs rootPasswordSecret" -}}
{{- end -}}

{{- with dig "limits" "memory" "" (.Values.resources | default dict) -}}
{{- $limit := toJson . | trimAll "\"" -}}
{{- $number := regexFind "^[0-9.]+" $limit -}}
{{- $units := dict "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 -}}
{{- if lt (mulf $number (get $units (trimPrefix $number $limit))) 402653184.0 -}}
{{- fail (printf "%sresources.limits.memory must be a size of at least 384Mi, not %s" $prefix $limit) -}}
{{- end -}}
{{- end -}}

{{- $own := include "metastore.flags" . | fromYaml -}}
{{- range $flag, $_ := .Values.settings -}}
{{- if not (regexMatch "^[a-z][-a-z0-9]*$" $flag) -}}
{{- fail (printf "%ssettings.%s must be the name of a flag without the leading dashes, such as max-request-bytes" $prefix $flag) -}}
{{- else if or (hasKey $own $flag) (hasPrefix "initial-cluster" $flag) (has $flag (list "force-new-cluster" "replica")) -}}
{{- fail (printf "%ssettings.%s is not allowed, because the chart decides it" $prefix $flag) -}}
{{- end -}}
{{- end -}}

{{- /* A network policy does not count, because some clusters ignore it in silence. */ -}}
{{- if not (or .Values.enableAuthentication (and $tls.enabled $tls.clientAuth) .Values.allowAnonymousClients) -}}
{{- fail "every pod of the Kubernetes cluster could read and change all keys. Set enableAuthentication=true and rootPasswordSecret to a secret with root's password, or demand client certificates with tls.enabled and tls.clientAuth. If you mean an open store, set allowAnonymousClients=true" -}}
{{- end -}}
{{- end -}}
