#!/usr/bin/env bash
# Measures how long a new member takes to get a large store while clients write, and prints a Markdown table.
# A learner joins a cluster of one. The time runs from the start of its process until it has caught up with the leader.
#
#   tests/benchmarks/new-member.sh etcd rocksdb > table.md
#   SERVER_previous="/opt/metastore-0.4.0/bin/metastore serve" tests/benchmarks/new-member.sh etcd previous rocksdb
#
# Settings from the environment, besides those of servers.sh:
#   KEYS          keys with values of 4 kB (500000)
#   COMPRESSIBLE  true if the values compress to half, false if not at all (true)
#   RATE          puts per second meanwhile (200)
#   WARMUP        seconds of puts before the first round, because a leader has usually run for long (20)
#   ROUNDS        new members for each server (3)
#   KEEP          1 to keep the filled stores for another run with the same WORK and PORT (0)
#
# It needs curl, and has no TLS. KEYS=1000 WARMUP=0 ROUNDS=1 tries it.
set -euo pipefail
MEMBERS=1 TLS=0
# shellcheck source=tests/benchmarks/servers.sh
. "$(dirname "$0")/servers.sh"
KEYS=${KEYS:-500000} COMPRESSIBLE=${COMPRESSIBLE:-true} WARMUP=${WARMUP:-20} RATE=${RATE:-200} ROUNDS=${ROUNDS:-3}
for setting in KEYS WARMUP RATE ROUNDS; do
  [[ ${!setting} =~ ^(0|[1-9][0-9]*)$ ]] || refuse "$setting must be a whole number"
done
export ETCD_QUOTA_BACKEND_BYTES=${ETCD_QUOTA_BACKEND_BYTES:-$((KEYS * 12000 + 2000000000))}
[ $# -gt 0 ] || set -- etcd rocksdb
for server in "$@"; do
  [[ -v SERVER_$server ]] || refuse "unknown server $server: set SERVER_$server to its command"
done
load=
trap '[ -z "$load" ] || kill "$load" 2>/dev/null || true; stop' EXIT

# 0 while the member does not answer.
revision() { # member
  local status
  status=$(curl -sf --noproxy '*' --max-time 5 -d '{}' "$(endpoints "$1")/v3/maintenance/status") || true
  if [[ $status =~ \"revision\":\"([0-9]+)\" ]]; then echo "${BASH_REMATCH[1]}"; else echo 0; fi
}

# Ends the script if a wait is in vain.
require_progress() { # server member deadline
  if [ $SECONDS -ge "$3" ] || ! alive "$2" || ! kill -0 "$load" 2>/dev/null; then
    say "server $1 or its load makes no progress, see the logs in $WORK"
    exit 1
  fi
  sleep 0.1
}

add_member() { # server round
  local began first wanted seconds deadline=$((SECONDS + START_SECONDS_MAX))
  post cluster/member/add "{\"peerURLs\":[\"$(peer_url 2)\"],\"isLearner\":true}" >/dev/null
  first=$(revision 1)
  wanted=$first
  began=$(date +%s.%N)
  ETCD_INITIAL_CLUSTER_STATE=existing MEMBERS=2 launch "$1" 2
  until [[ $wanted -gt 0 && $(revision 2) -ge $wanted ]]; do
    wanted=$(revision 1)
    require_progress "$1" 2 "$deadline"
  done
  seconds=$(calculate "$(date +%s.%N) - $began")
  record "$1" new "$2" seconds "$seconds"
  record "$1" new "$2" puts "$(calculate "($(revision 1) - $first) / $seconds")"
  until [[ $(post cluster/member/list '{}') == *'"name":"m2"'* ]]; do require_progress "$1" 2 "$deadline"; done
  kill_member 2
  unset 'groups[2]'
  remove_member 2
  rm -rf "$WORK/data-$1/m2"
}

: >"$figures"
for server in "$@"; do
  if [ ! -f "$WORK/data-$server/filled-$KEYS-$COMPRESSIBLE" ]; then
    start_empty "$server"
    # So many entries that etcd's log, too, loses its beginning.
    bench txn --txn-ops 10 --txn-gets 0 --sequential-keys --key-space "$KEYS" --val-size 4000 --compressible="$COMPRESSIBLE" \
      --total $(((KEYS + 9) / 10)) --warmup 0s --give-up 60s --clients 50 >/dev/null
    stop
    touch "$WORK/data-$server/filled-$KEYS-$COMPRESSIBLE"
  fi
  start "$server"
  [ "$WARMUP" = 0 ] ||
    bench put --key-prefix steady/ --key-space 10000 --clients 4 --warmup 0s --duration "${WARMUP}s" >/dev/null
  warm=$(($(revision 1) + 3 * RATE)) end=$((SECONDS + START_SECONDS_MAX))
  bench_in_background "$WORK/load-$server.log" put --key-prefix steady/ --key-space 10000 --arrivals random --rate "$RATE" --warmup 0s --duration 1h
  load=$!
  until [ "$(revision 1)" -ge "$warm" ]; do require_progress "$server" 1 "$end"; done
  for round in $(seq "$ROUNDS"); do add_member "$server" "$round"; done
  kill "$load"
  load=
  stop
  [ "${KEEP:-0}" = 1 ] || rm -rf "$WORK/data-$server"
done

echo "A new member gets $(megabytes $((KEYS * 4000))) MB under $RATE puts/s; $(machine)."
echo
echo "| server | median, s | each round, s | ratio to $1 | puts/s meanwhile |"
echo "|---|--:|--:|--:|--:|"
for server in "$@"; do
  each=$(values "$server" new seconds | awk '{ printf "%s%.1f", (NR > 1 ? ", " : ""), $1 }')
  echo "| $server | $(median_of 1 "$server" new seconds) | $each | $(median_of 2 "$server" new seconds "$1") | $(median_of 0 "$server" new puts) |"
done
