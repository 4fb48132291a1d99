#!/bin/sh
# Makes an authority that issues the certificates of one cluster: authority.sh FOLDER
set -eu

mkdir -p "$1"
# The defaults of LibreSSL, which is the openssl of macOS, would neither mark a CA nor name its curve.
cat > "$1/ca.conf" <<END
[req]
distinguished_name = name
x509_extensions = authority
[name]
[authority]
basicConstraints = critical,CA:true
keyUsage = critical,keyCertSign,cRLSign
subjectKeyIdentifier = hash
END
openssl req -x509 -config "$1/ca.conf" -sha256 -days 3650 \
  -newkey ec -pkeyopt ec_paramgen_curve:P-256 -pkeyopt ec_param_enc:named_curve -nodes \
  -subj "/CN=metastore authority $(date -u +%Y%m%dT%H%M%SZ)" -keyout "$1/ca.key" -out "$1/ca.crt"
chmod 600 "$1/ca.key"
rm "$1/ca.conf"
