#!/bin/sh
# Saves a snapshot of a member, for example every hour by cron, and keeps the newest ones.
# With authentication, its user needs only a role with `metastore role allow ROLE snapshot`.
set -eu

endpoint=${ENDPOINT:-http://127.0.0.1:2379}
backups=${BACKUPS:-/var/backups/metastore}
keep=${KEEP:-24}

revision() { echo "$1" | sed -n 's/.*"revision":\([0-9]*\).*/\1/p'; }
history_of() { echo "$1" | sed -n 's/.*"history":"\([^"]*\)".*/\1/p'; }

mkdir -p "$backups"
new=$backups/$(date -u +%Y%m%dT%H%M%SZ).snapshot
figures=$(metastore snapshot save --endpoints="$endpoint" --json "$new")
echo "$figures"

[ "$keep" -gt 0 ] || exit 0
# The new snapshot stays whatever the clock says. So does one of another history or with a higher
# revision, because it may be the last copy of lost data.
printf '%s\n' "$backups"/*.snapshot | grep -vxF "$new" | sort -r | tail -n +"$keep" | while read -r old; do
  found=$(metastore snapshot status "$old" --json) || continue
  if [ "$(history_of "$found")" = "$(history_of "$figures")" ] \
    && [ "$(revision "$found")" -le "$(revision "$figures")" ]; then
    rm -- "$old"
  fi
done
