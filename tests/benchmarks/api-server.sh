# A real kube-apiserver on the running server, without controllers and nodes. Scripts source it after
# servers.sh. It needs curl and openssl.
# shellcheck shell=bash

KUBE_APISERVER=${KUBE_APISERVER:-kube-apiserver}
api_server=''

api_port() { echo $((PORT + 19)); }

# Calls the API as its administrator.
call_api() { # path curl-option...
  curl --fail --no-progress-meter --noproxy '*' --http1.1 --cacert "$WORK/ca.crt" \
    --header "Authorization: Bearer $(cut -d , -f 1 "$WORK/tokens")" "${@:2}" \
    "https://127.0.0.1:$(api_port)$1" >/dev/null
}

start_api_server() {
  local end=$((SECONDS + START_SECONDS_MAX)) secure=()
  certificates
  echo "$(openssl rand -hex 16),bench,1,system:masters" >"$WORK/tokens"
  if [ -n "$TLS" ]; then
    secure=(--etcd-cafile "$WORK/ca.crt" --etcd-certfile "$WORK/member.crt" --etcd-keyfile "$WORK/member.key")
  fi
  # The reconciler of endpoints refuses a loopback address.
  setsid "$KUBE_APISERVER" --etcd-servers "$(endpoints 1)" "${secure[@]}" --secure-port "$(api_port)" \
    --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --endpoint-reconciler-type none \
    --tls-cert-file "$WORK/member.crt" --tls-private-key-file "$WORK/member.key" \
    --token-auth-file "$WORK/tokens" --authorization-mode RBAC --service-cluster-ip-range 10.96.0.0/16 \
    --service-account-issuer https://kubernetes.invalid --service-account-key-file "$WORK/member.crt" \
    --service-account-signing-key-file "$WORK/member.key" >>"$WORK/api-server.log" 2>&1 </dev/null &
  api_server=$!
  disown "$api_server"
  until call_api '/{readyz,api/v1/namespaces/default}' --fail-early 2>/dev/null; do
    if ((SECONDS >= end)) || ! kill -0 "$api_server" 2>/dev/null; then return 1; fi
    sleep 0.2
  done
}

stop_api_server() {
  if [ -n "$api_server" ]; then end_group "$api_server"; fi
  api_server=''
}

# Creates ConfigMaps of 4 KiB by eight clients.
create_config_maps() { # number
  call_api "/api/v1/namespaces/default/configmaps?n=[1-$1]" --parallel --parallel-max 8 --fail-early \
    --header 'Content-Type: application/json' 2>>"$WORK/api-server.log" \
    --data "{\"metadata\": {\"generateName\": \"m-\"}, \"data\": {\"v\": \"$(openssl rand -hex 2048)\"}}"
}
