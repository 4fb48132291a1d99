#!/bin/sh
# Shows that the newest backup can be restored: restores it, starts a member on it beside everything
# that runs, and compares the restored contents with the backup.
set -eu

backups=${BACKUPS:-/var/backups/metastore}
client=http://127.0.0.1:${CLIENT_PORT:-32379}
peer=http://127.0.0.1:${PEER_PORT:-32380}
newest=$(printf '%s\n' "$backups"/*.snapshot | tail -n 1)

drill=$(mktemp -d)
member=
trap '[ -z "$member" ] || kill "$member" && wait "$member" || true; rm -rf "$drill"' EXIT

metastore snapshot restore "$newest" --keep-revision --data-dir="$drill/data" --initial-advertise-peer-urls="$peer"
# This needs no password. It comes before the start, because a running member lets leases expire.
metastore snapshot save --data-dir="$drill/data" "$drill/copy" > /dev/null
metastore serve --data-dir="$drill/data" --listen-client-urls="$client" --listen-peer-urls="$peer" \
  > "$drill/output" 2> "$drill/log" &
member=$!
until grep -q "ready to serve client requests" "$drill/log"; do
  kill -0 "$member" || { cat "$drill/log"; exit 1; }
  sleep 0.1
done

hash() { metastore snapshot status "$1" --json | sed 's/.*"hash":"\([^"]*\)".*/\1/'; }
saved=$(hash "$newest")
if [ -n "$saved" ] && [ "$saved" = "$(hash "$drill/copy")" ]; then
  echo "$newest can be restored"
else
  echo "$newest was restored with other contents" >&2
  exit 1
fi
