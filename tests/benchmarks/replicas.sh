#!/usr/bin/env bash
# Measures what replicas cost the voters, and prints Markdown tables. docs/internals/benchmarking.md has the method.
#
#   tests/benchmarks/replicas.sh > tables.md
#
# The parts take about six minutes each:
#   costs   the leader's CPU time for puts, gets and events, and an estimate of how many replicas fill its CPUs
#   frozen  two clusters under the same load, one of them with a replica that gets SIGSTOP
#
# Settings from the environment, besides those of tests/benchmarks/servers.sh. Times are seconds, rates are per second.
#   PARTS              (costs frozen)
#   MEMBERS            voters of a cluster (3)
#   KEYS               (1000)
#   TABLE_ONLY         1 to measure nothing, and print the figures in WORK, for example with other assumptions
# Of the part costs:
#   REPLICAS           rising numbers from 0 on; with the voters at most 10 (0 2 6)
#   PUT_RATES          a low and a high rate (100 1000)
#   GET_RATES          a low and a high rate (200 4000)
#   WATCHES            few and many, as multiples of 10 (10 10000)
#   WATCH_RATE         of the puts that they watch (50)
#   VALUE_SIZE         bytes (256)
#   DURATION           of a measurement (3)
#   WARMUP             of the voters. Each start of replicas halves it (60)
#   SETTLE             longest wait for members to become idle after a warm-up (4)
#   LEADER_CPUS        for the estimate (8)
#   ROUND_TRIP_MICROS  for the estimate: the time until a request between leader and replica is answered (1000)
# Of the part frozen:
#   FROZEN             time for which the replica is frozen (300)
#   BEFORE, AFTER      the same load before and after that time (30, 15)
#   FROZEN_RATE        of the puts in each cluster (100)
#   FROZEN_SIZE        bytes of a value (8192)
#   RETENTION          of the periodic compaction (20)
#
# It needs curl. The figures are also in WORK/results/costs.tsv and frozen.tsv. If a measurement fails, the others go
# on, a line below the tables says so, and the exit code is 1.
#
# REPLICAS='0 1' WARMUP=0 DURATION=0.5 FROZEN=5 BEFORE=1 AFTER=1 tries it in about a minute.
set -euo pipefail
export LC_NUMERIC=C
MEMBERS=${MEMBERS:-3} TLS=0
# shellcheck source=tests/benchmarks/servers.sh
. "$(dirname "$0")/servers.sh"
# shellcheck source=tests/benchmarks/generator.sh
. "$(dirname "$0")/generator.sh"
# shellcheck source=tests/benchmarks/clusters.sh
. "$(dirname "$0")/clusters.sh"
# shellcheck source=tests/benchmarks/replicas-costs.sh
. "$(dirname "$0")/replicas-costs.sh"
# shellcheck source=tests/benchmarks/replicas-costs-tables.sh
. "$(dirname "$0")/replicas-costs-tables.sh"
# shellcheck source=tests/benchmarks/replicas-frozen.sh
. "$(dirname "$0")/replicas-frozen.sh"
: "${PARTS:=costs frozen}" "${KEYS:=1000}" "${REPLICAS:=0 2 6}" "${PUT_RATES:=100 1000}" "${GET_RATES:=200 4000}"
: "${WATCHES:=10 10000}" "${WATCH_RATE:=50}" "${VALUE_SIZE:=256}" "${DURATION:=3}" "${WARMUP:=60}" "${SETTLE:=4}"
: "${LEADER_CPUS:=8}" "${ROUND_TRIP_MICROS:=1000}" "${TABLE_ONLY:=}"
: "${FROZEN:=300}" "${BEFORE:=30}" "${AFTER:=15}" "${FROZEN_RATE:=100}" "${FROZEN_SIZE:=8192}" "${RETENTION:=20}"

read -ra counts <<<"$REPLICAS"
read -ra put_rates <<<"$PUT_RATES"
read -ra get_rates <<<"$GET_RATES"
read -ra watches <<<"$WATCHES"
first_replica=$((MEMBERS + 1))
remarks=() has_failed=''
# So that replicas may add themselves.
export ETCD_INITIAL_CLUSTER_STATE=auto

check_settings() {
  local name i number='[1-9][0-9]*'
  [[ $PARTS =~ ^(costs|frozen|costs\ frozen)$ ]] || refuse "PARTS must be costs, frozen or 'costs frozen', not '$PARTS'"
  for name in MEMBERS KEYS WATCH_RATE VALUE_SIZE LEADER_CPUS ROUND_TRIP_MICROS FROZEN_RATE FROZEN_SIZE RETENTION; do
    [[ ${!name} =~ ^$number$ ]] || refuse "$name must be a whole number above 0, not '${!name}'"
  done
  for name in DURATION WARMUP SETTLE FROZEN BEFORE AFTER; do
    [[ ${!name} =~ ^[0-9]+(\.[0-9]+)?$ ]] || refuse "$name must be seconds, such as 10 or 0.5, not '${!name}'"
  done
  for name in PUT_RATES GET_RATES WATCHES; do
    if [[ ! ${!name} =~ ^($number)\ ($number)$ ]] || ((BASH_REMATCH[1] >= BASH_REMATCH[2])); then
      refuse "$name must be two rising whole numbers, not '${!name}'"
    fi
  done
  ((watches[0] % WATCHED_KEYS + watches[1] % WATCHED_KEYS == 0)) || refuse "WATCHES must be multiples of $WATCHED_KEYS"
  [[ $REPLICAS =~ ^0(\ $number)+$ ]] || refuse "REPLICAS must be 0 and further numbers, not '$REPLICAS'"
  for ((i = 1; i < ${#counts[@]}; i++)); do
    ((counts[i] > counts[i - 1])) || refuse "REPLICAS must rise, unlike '$REPLICAS'"
  done
  ((MEMBERS + counts[-1] <= 10)) || refuse "MEMBERS and REPLICAS must be at most 10 together"
  command -v curl >/dev/null || refuse "this script needs curl"
}

# A line below the tables.
remark() {
  say "$*"
  remarks+=("$*")
}

fail() {
  remark "FAILED: $*"
  has_failed=yes
}

# Starts the voters of empty clusters with these names, all at the same time.
start_voters() { # name...
  local name m
  servers=("$@")
  for name in "$@"; do
    printf -v "SERVER_$name" %s "$SERVER_rocksdb"
    end_cluster "$name"
    rm -f "$WORK/server-$name"-m*.log
    for m in $(members); do launch_member "$name" "$m"; done
  done
  for name in "$@"; do
    use "$name"
    await_cluster "$name"
  done
}

# Replicas have the numbers after those of the voters.
launch_replica() { # name member
  METASTORE_REPLICA=true launch_member "$@"
}

term() { # member
  metric "$1" metastore_raft_term
}

end_part() {
  local name
  stop_loads
  stop_generator
  generator=''
  for name in "${!clusters[@]}"; do end_cluster "$name"; done
}

check_settings
say "results go to $results"
trap end_part EXIT
for part in $PARTS; do
  figures=$results/$part.tsv remarks=()
  if [ -z "$TABLE_ONLY" ]; then
    : >"$figures"
    "measure_$part"
    end_part
    check_start_cache "${servers[0]}"
  fi
  [ -f "$figures" ] || refuse "TABLE_ONLY needs the file $figures"
  "print_$part"
  if ((${#remarks[@]} > 0)); then printf -- '- %s\n' "${remarks[@]}" && echo; fi
  say "$SECONDS s: $part is done"
done
[ -z "$has_failed" ]
