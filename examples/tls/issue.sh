#!/bin/sh
# Issues a certificate, with a new key, as FILE.crt and FILE.key:
#
#   issue.sh AUTHORITY FILE NAME HOSTS    for a member; HOSTS is DNS:n1.example.com,IP:10.0.0.1
#   issue.sh AUTHORITY FILE NAME          for a client; NAME is its user if authentication is on
set -eu
authority=$1 file=$2 name=$3 hosts=${4:-}

{
  # A member is a client of the other members, too.
  echo "extendedKeyUsage=clientAuth${hosts:+,serverAuth}"
  # Python's clients require this, and the openssl of macOS does not add it by itself.
  echo 'authorityKeyIdentifier=keyid'
  echo "${hosts:+subjectAltName=$hosts}"
} > "$file.extensions"
openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -pkeyopt ec_param_enc:named_curve -nodes \
  -subj "/CN=$name" -keyout "$file.key" -out "$file.request"
chmod 600 "$file.key"
openssl x509 -req -in "$file.request" -CA "$authority/ca.crt" -CAkey "$authority/ca.key" \
  -set_serial "0x$(openssl rand -hex 16)" -sha256 -days 365 -extfile "$file.extensions" -out "$file.crt"
rm "$file.request" "$file.extensions"
