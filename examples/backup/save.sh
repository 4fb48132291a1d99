#!/bin/sh
# Saves a snapshot of a member, for example every hour by cron, and keeps the newest ones.
set -eu

endpoint=${ENDPOINT:-http://127.0.0.1:2379}
backups=${BACKUPS:-/var/backups/metastore}
keep=${KEEP:-24}

revision() { sed -n 's/.*"revision":\([0-9]*\).*/\1/p'; }

mkdir -p "$backups"
new=$backups/$(date -u +%Y%m%dT%H%M%SZ).snapshot
figures=$(metastore snapshot save --endpoints="$endpoint" --require-current --json "$new")
echo "$figures"

[ "$keep" -gt 0 ] || exit 0
# The new snapshot stays whatever the clock says, and so does one with a higher revision.
printf '%s\n' "$backups"/*.snapshot | grep -vxF "$new" | sort -r | tail -n +"$keep" | while read -r old; do
  found=$(metastore snapshot status "$old" --json | revision)
  if [ -n "$found" ] && [ "$found" -le "$(echo "$figures" | revision)" ]; then
    rm -- "$old"
  fi
done
