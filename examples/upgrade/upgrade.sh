#!/bin/sh
# Upgrades a running cluster in three steps. ENDPOINTS has the client URLs of all members, with commas.
#
#   upgrade.sh backup FILE [FLAG...]    saves a snapshot
#   upgrade.sh roll RELEASE URL...      restarts members with the release in a folder, one at a time
#   upgrade.sh finalize [FLAG...]       raises the cluster version; then there is no way back
#
# The flags are those of the client, such as --user. RESTART may name a program that replaces the
# function restart.
set -eu
endpoints=${ENDPOINTS:?must have the client URLs of all members}

# restart URL RELEASE: stops a member with SIGTERM, and starts it with the same settings.
restart() {
  host=${1#*://}
  ssh -n "${host%:*}" "sudo ln -sfn '$2' /opt/metastore && sudo systemctl restart metastore"
}

# A member may stop only while all others can serve. Waits five minutes for each.
await_all() {
  for url in $(echo "$endpoints" | tr , ' '); do
    if ! curl --silent --fail --output /dev/null --max-time 30 \
      --retry 300 --retry-delay 1 --retry-max-time 300 --retry-all-errors "$url/readyz"; then
      echo "upgrade.sh: $url is not ready, see its log" >&2
      exit 1
    fi
  done
}

step=${1:-}
case $step in
  backup)
    shift
    await_all
    metastore snapshot save --endpoints="${endpoints%%,*}" "$@"
    ;;
  roll)
    release=$2
    shift 2
    await_all
    for member in "$@"; do
      "${RESTART:-restart}" "$member" "$release"
      await_all
    done
    ;;
  finalize)
    shift
    await_all
    metastore upgrade finalize --endpoints="$endpoints" "$@"
    ;;
  *)
    echo "upgrade.sh: backup, roll or finalize, not '$step'" >&2
    exit 2
    ;;
esac
