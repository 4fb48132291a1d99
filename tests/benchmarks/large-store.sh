#!/usr/bin/env bash
# Compares servers with a store of several GB, and prints a Markdown table. Each server has one member, which compacts
# automatically. The script fills the member, updates its keys at a steady rate, kills it, and starts it again.
#
#   tests/benchmarks/large-store.sh > table.md
#
# Settings from the environment, besides those of tests/benchmarks/servers.sh:
#   SERVERS     in this order; ratios are to the first (etcd rocksdb)
#   KEYS        at least 100 (2000000)
#   VALUE_SIZE  bytes, which do not compress (1024)
#   RATE        updates per second, of random keys at random times (1000)
#   WARMUP      under these updates (10s)
#   DURATION    of the measured updates (60s)
#   RETENTION   of the periodic compaction, and so its interval (30s)
#
# It needs curl. The figures are also in WORK/results/figures.tsv.
#
# KEYS=1000 WARMUP=0s DURATION=1s RETENTION=1s tries it in half a minute.
set -euo pipefail
export LC_NUMERIC=C
MEMBERS=1 TLS=0
# shellcheck source=tests/benchmarks/servers.sh
. "$(dirname "$0")/servers.sh"
: "${SERVERS:=etcd rocksdb}" "${KEYS:=2000000}" "${VALUE_SIZE:=1024}" "${RATE:=1000}"
: "${WARMUP:=10s}" "${DURATION:=60s}" "${RETENTION:=30s}"

read -rd '' -a servers <<<"$SERVERS" || true
for name in KEYS VALUE_SIZE RATE; do
  [[ ${!name} =~ ^[1-9][0-9]*$ ]] || refuse "$name must be a whole number above 0, not '${!name}'"
done
((KEYS >= 100)) || refuse "KEYS must be at least 100, not $KEYS"
for server in "${servers[@]}"; do
  [[ -v SERVER_$server ]] || refuse "set SERVER_$server to the command of the server $server"
done
command -v curl >/dev/null || refuse "this script needs curl"

export ETCD_AUTO_COMPACTION_MODE=periodic ETCD_AUTO_COMPACTION_RETENTION=$RETENTION
export ETCD_QUOTA_BACKEND_BYTES=${ETCD_QUOTA_BACKEND_BYTES:-$((4 * KEYS * VALUE_SIZE + (2 << 30)))}
keys=(--key-space "$KEYS" --val-size "$VALUE_SIZE")
post=(curl --fail --no-progress-meter --noproxy '*' --data)

note() { # server figure expression
  record "$1" large-store 1 "$2" "$(calculate "$3")"
}

load() { # server
  local began=$EPOCHREALTIME
  fill "$KEYS" "$VALUE_SIZE"
  note "$1" fill-seconds "$EPOCHREALTIME - $began"
}

# A server that ignores the settings for compaction would have less work than the others.
await_compaction() { # server
  local end=$((SECONDS + START_SECONDS_MAX))
  until (($(metric 1 etcd_debugging_mvcc_compact_revision) > 0)); do
    if ((SECONDS >= end)); then
      say "server $1 has not compacted its history, see $WORK/server-$1-m1.log"
      exit 1
    fi
    sleep 0.2
  done
}

update() { # server
  local file=$results/updates-$1.json
  measure "$file" put "${keys[@]}" --arrivals random --rate "$RATE" --warmup "$WARMUP" --duration "$DURATION" \
    --give-up 60s
  note "$1" p50 "$(value "$file" p50 latencyMillis)"
  note "$1" p99 "$(value "$file" p99 latencyMillis)"
  note "$1" memory "$(server_memory) / 1e6"
  note "$1" anonymous-memory "$(server_anonymous_memory) / 1e6"
  note "$1" disk "$(server_disk "$1") / 1e6"
}

restart() { # server
  local began count
  stop KILL
  began=$EPOCHREALTIME
  start "$1"
  note "$1" restart-seconds "$EPOCHREALTIME - $began"
  count=$("${post[@]}" '{"key": "AA==", "range_end": "AA==", "count_only": true}' --retry 5 \
    "$(endpoints 1)/v3/kv/range")
  if [[ ! $count =~ \"count\":\ ?\"$KEYS\" ]]; then
    say "server $1 does not have $KEYS keys after its restart: $count"
    exit 1
  fi
}

line() { # label figure digits
  local server
  printf '| %s | %s |' "$1" "$(median_of "$3" "${servers[0]}" large-store "$2")"
  for server in "${servers[@]:1}"; do
    printf ' %s | %s |' "$(median_of "$3" "$server" large-store "$2")" \
      "$(ratio "$(values "$server" large-store "$2" "${servers[0]}")")"
  done
  echo
}

say "results go to $results"
: >"$figures"
record server row round figure value
for server in "${servers[@]}"; do
  start_empty "$server"
  for step in load await_compaction update restart; do
    say "$SECONDS s: $server, ${step/_/ }"
    "$step" "$server"
  done
  stop KILL
  rm -rf "$WORK/data-$server"
done
say "done after $SECONDS s"

echo "$(machine). One member with $KEYS keys of $VALUE_SIZE bytes, which compacts every ${RETENTION/%s/ s}." \
  "It gets $RATE updates per second for ${DURATION/%s/ s}."
echo
ratio_heads figure "${servers[@]}"
line 'time to put all keys, s' fill-seconds 1
line 'p50 of an update, ms' p50 2
line 'p99 of an update, ms' p99 1
line 'resident memory after the updates, MB' memory 0
line 'the same without mapped files, MB' anonymous-memory 0
line 'data directory after the updates, MB' disk 0
line "from a restart after \`kill -9\` until healthy, s" restart-seconds 1
