#!/usr/bin/env bash
# Shows whether the disk stays flat under the highest rate of writes with automatic compaction, and prints a
# Markdown table: what was written, and the largest size of the store and of the data directory in each
# quarter of the run.
#
#   tests/benchmarks/steady-disk.sh > table.md
#
# The loads:
#   few      puts over 1000 keys
#   many     puts over KEYS keys, which exist before
#   deletes  puts of ever new keys, each of which is deleted 10 000 puts later
#   batches  transactions of 100 puts over KEYS keys, which exist before
#
# Settings from the environment, besides those of tests/benchmarks/servers.sh:
#   SERVERS     in this order (rocksdb)
#   LOADS       (few many deletes batches)
#   RUN_TIME    of each load, in seconds (240)
#   RETENTION   of the periodic compaction (10s)
#   KEYS        (1000000)
#   VALUE_SIZE  bytes (256)
#   CLIENTS     clients:connections (500:10)
#
# RUN_TIME=8 RETENTION=1s KEYS=10000 tries it in about a minute.
set -euo pipefail
# shellcheck source=tests/benchmarks/servers.sh
. "$(dirname "$0")/servers.sh"
SERVERS=${SERVERS:-rocksdb}
LOADS=${LOADS:-few many deletes batches}
RUN_TIME=${RUN_TIME:-240}
RETENTION=${RETENTION:-10s}
KEYS=${KEYS:-1000000}
VALUE_SIZE=${VALUE_SIZE:-256}
CLIENTS=${CLIENTS:-500:10}

export ETCD_AUTO_COMPACTION_MODE=periodic ETCD_AUTO_COMPACTION_RETENTION=$RETENTION
export ETCD_QUOTA_BACKEND_BYTES=${ETCD_QUOTA_BACKEND_BYTES:-$((8 << 30))}

# The largest figure of a column in each quarter of the samples, in MB.
quarters() { # file column
  awk -v column="$2" '{ size[NR] = $column } END {
    for (i = 1; i <= NR; i++) {
      q = int(4 * (i - 1) / NR)
      if (size[i] > most[q]) most[q] = size[i]
    }
    printf "%d, %d, %d, %d", most[0] / 1e6, most[1] / 1e6, most[2] / 1e6, most[3] / 1e6
  }' "$1"
}

row() { # server load
  local file=$results/disk-$1-$2 changes=1 values=1 client load clients=${CLIENTS%:*}
  start_empty "$1"
  case $2 in
    few) load=(put --key-space 1000) ;;
    many) load=(put --key-space "$KEYS") ;;
    deletes) load=(put --sequential-keys --key-space 10000000000 --delete-after 10000) values=0.5 ;;
    batches) load=(txn --txn-ops 100 --txn-gets 0 --key-space "$KEYS") changes=100 values=100 clients=${CLIENTS#*:} ;;
    *)
      say "LOADS has '$2'; it takes few, many, deletes and batches"
      exit 2
      ;;
  esac
  if [[ $2 == many || $2 == batches ]]; then fill "$KEYS" "$VALUE_SIZE"; fi
  bench_in_background "$file.log" "${load[@]}" --val-size "$VALUE_SIZE" --clients "$clients" \
    --conns "${CLIENTS#*:}" --warmup 0s --duration "${RUN_TIME}s" --json "$file.json"
  client=$!
  : >"$file.sizes"
  while kill -0 "$client" 2>/dev/null; do
    sleep 1
    echo "$(metric 1 etcd_mvcc_db_total_size_in_bytes) $(server_disk "$1")" >>"$file.sizes"
  done
  if ! wait "$client"; then
    say "requests failed, see $file.json and $file.log"
    exit 1
  fi
  stop KILL
  rm -rf "$WORK/data-$1"
  awk -v rate="$(value "$file.json" perSecond)" -v all="$(value "$file.json" succeeded)" -v changes="$changes" \
    -v values="$values" -v size="$VALUE_SIZE" -v name="$1 | $2" \
    'BEGIN { printf "| %s | %d | %d |", name, rate * changes, all * values * size / 1e6 }'
  echo " $(quarters "$file.sizes" 1) | $(quarters "$file.sizes" 2) |"
}

say "results go to $results, on $(stat -f -c %T "$WORK")"
echo "$(machine), $RUN_TIME s of each load, a retention of $RETENTION, $KEYS keys for many and batches," \
  "$VALUE_SIZE-byte values."
echo
echo "| server | load | changes per s | values written, MB | largest store by quarter, MB | largest directory by quarter, MB |"
echo "|---|---|--:|--:|--:|--:|"
for server in $SERVERS; do
  for name in $LOADS; do row "$server" "$name"; done
done
