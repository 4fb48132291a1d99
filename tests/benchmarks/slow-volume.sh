#!/usr/bin/env bash
# Measures a store of ten times the memory limit on a volume with slow reads, and prints a Markdown
# table of medians. slow-volume.c is the volume, and needs gcc. It cannot delay etcd, which maps its file.
#
#   tests/benchmarks/slow-volume.sh > table.md
#
# Settings from the environment, besides those of tests/benchmarks/servers.sh:
#   LATENCY_MICROS  of a read (2000)
#   MEMORY_MIB      the member's memory limit (512)
#   VALUE_SIZE      bytes (2048)
#   KEYS            (as many as have ten times the memory limit)
#   CLIENTS         that are compared with one client (32)
#   ROUNDS          (3)
#   WARMUP          of each load, once (4s)
#   LIMIT           of each measurement (--duration 2s)
#   SETTLE          seconds between the fill and the measurements (5)
set -euo pipefail
# shellcheck source=tests/benchmarks/servers.sh
. "$(dirname "$0")/servers.sh"
# shellcheck source=tests/benchmarks/generator.sh
. "$(dirname "$0")/generator.sh"
LATENCY_MICROS=${LATENCY_MICROS:-2000}
MEMORY_MIB=${MEMORY_MIB:-512}
VALUE_SIZE=${VALUE_SIZE:-2048}
KEYS=${KEYS:-$((10 * (MEMORY_MIB << 20) / VALUE_SIZE))}
CLIENTS=${CLIENTS:-32}
ROUNDS=${ROUNDS:-3}
WARMUP=${WARMUP:-4s}
LIMIT=${LIMIT:---duration 2s}
SETTLE=${SETTLE:-5}

declare -A loads=([get]=range [put]=put [txn]='txn --txn-ops 4 --txn-gets 2')
declare -A titles=([get]=gets [put]=puts [txn]='transactions of two gets and two puts')
keys="--key-space $KEYS --val-size $VALUE_SIZE"
# Each run has its own seed, or it would find the keys of the run before in the caches.
seed=0
background=''

finish() {
  if [ -n "$background" ]; then kill "$background" 2>/dev/null || true; fi
  stop_generator
  stop KILL
  rm -rf "$WORK/data-rocksdb"
}
trap finish EXIT

volume() { # fast|slow
  if [ "$1" = slow ]; then touch "$WORK/slow"; else rm -f "$WORK/slow"; fi
}

run() { # result command-with-options
  seed=$((seed + 1))
  if ! generate "$results/$1.json" "$2 --warmup 0s --seed $seed"; then
    say "$1 failed: $(generator_failure "$results/$1.json")"
    exit 1
  fi
}

cold() { # load volume clients round
  volume "$2"
  run "$1-$2-$3-$4" "${loads[$1]} $keys --clients $3 --conns 1 $LIMIT"
}

# Gets one key while a second generator gets cold ones.
cached() {
  local round speed
  volume slow
  bench_in_background "$WORK/background.log" range --key-space "$KEYS" --clients "$CLIENTS" --conns 1 \
    --seed 0 --warmup 0s --duration 3600s
  background=$!
  sleep "$SETTLE"
  for round in $(seq "$ROUNDS"); do
    for speed in fast slow; do
      volume "$speed"
      run "cached-$speed-$round" "range --key-space 1 --clients 4 --conns 4 --rate 200 $LIMIT"
    done
  done
  kill "$background"
  wait "$background" || true
  background=''
}

figure() { # result field [group]
  local round
  for round in $(seq "$ROUNDS"); do value "$results/$1-$round.json" "${@:2}"; done | median
}

table() {
  local load
  echo "| cold keys, per s | 1 client | $CLIENTS clients | ratio | $CLIENTS clients, page cache |"
  echo "|---|--:|--:|--:|--:|"
  for load in get put txn; do
    awk -v title="${titles[$load]}" -v one="$(figure "$load-slow-1" perSecond)" \
      -v many="$(figure "$load-slow-$CLIENTS" perSecond)" -v fast="$(figure "$load-fast-$CLIENTS" perSecond)" \
      'BEGIN { printf "| %s | %.0f | %.0f | %.1f | %.0f |\n", title, one, many, many / one, fast }'
  done
  printf '| p50 of a cached key during the gets | | %.2f ms | | %.2f ms |\n' \
    "$(figure cached-slow p50 latencyMillis)" "$(figure cached-fast p50 latencyMillis)"
}

gcc -O2 -shared -fPIC -o "$WORK/slow-volume.so" "$(dirname "$0")/slow-volume.c"
volume fast
# LD_PRELOAD cannot have a path with spaces.
LD_LIBRARY_PATH=$WORK LD_PRELOAD=slow-volume.so VOLUME_SWITCH=$WORK/slow VOLUME_LATENCY_MICROS=$LATENCY_MICROS \
  METASTORE_MEMORY_LIMIT=${MEMORY_MIB}MiB ETCD_QUOTA_BACKEND_BYTES=$((4 * KEYS * VALUE_SIZE + (8 << 30))) \
  start_empty rocksdb
start_generator
puts=$((VALUE_SIZE > 8192 ? 1 : 100))
run fill "txn --txn-ops $puts --txn-gets 0 --sequential-keys $keys --total $(((KEYS + puts - 1) / puts)) --clients 4 --conns 1"
say "filled after $SECONDS s"
sleep "$SETTLE"

for load in get put txn; do
  if [ "$WARMUP" != 0s ]; then LIMIT="--duration $WARMUP" cold "$load" slow "$CLIENTS" warmup; fi
  for round in $(seq "$ROUNDS"); do
    cold "$load" fast "$CLIENTS" "$round"
    cold "$load" slow 1 "$round"
    cold "$load" slow "$CLIENTS" "$round"
  done
  say "$load: done after $SECONDS s, $(http_get 1 /metrics | grep slow_reads\" || true)"
  if [ "$load" = get ]; then cached; fi
done

echo "$(machine), $KEYS keys with $VALUE_SIZE-byte values, reads of $LATENCY_MICROS µs," \
  "a limit of $MEMORY_MIB MiB, $(megabytes "$(server_memory 1)") MB resident at the end."
echo
table
