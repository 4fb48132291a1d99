#!/usr/bin/env bash
# Compares how servers list the keys with a prefix, and prints a Markdown table: the median time of each
# kind of list with its ratio to the first server's, and the latency of puts during a list.
#
#   tests/benchmarks/compare-lists.sh > table.md
#   SCALE=10 tests/benchmarks/compare-lists.sh > table.md
#
# With SCALE, MetaStore on RocksDB is compared with itself instead: one server with a small heap is
# measured, filled up to SCALE times the keys, and measured again.
#
# A list that is refused or wrong is "failed" in the table, and the exit code is 1.
#
# Settings from the environment, besides those of tests/benchmarks/servers.sh:
#   SERVERS      in this order (etcd rocksdb memory)
#   KEYS         below the prefix (150000)
#   VALUE_SIZE   bytes (2048)
#   PAGE_SIZE    keys (500)
#   LISTS        of `metastore bench list` (all; with SCALE pages,count,first,keys)
#   WARMUP       of each list (1s)
#   DURATION     for which each list is repeated; it runs at least once (2s)
#   PUTS_DURING  lists during which puts are measured; empty for none (pages)
#   PUT_RATE     puts per second (500)
#   PUT_TIME     of each measurement of puts (5s)
#   PUT_WARMUP   of puts of other keys after a server's start, as fast as possible (5s)
#   SETTLE       seconds between the fill and the measurement (3)
#   SCALE        factor of the keys (none)
#   HEAP         of the server with SCALE (256m)
#
# KEYS=5000 WARMUP=0s DURATION=1ms PUT_TIME=1s PUT_WARMUP=1s SETTLE=0 tries it in less than a minute.
set -euo pipefail
# shellcheck source=tests/benchmarks/servers.sh
. "$(dirname "$0")/servers.sh"
SERVERS=${SERVERS:-etcd rocksdb memory}
KEYS=${KEYS:-150000}
VALUE_SIZE=${VALUE_SIZE:-2048}
PAGE_SIZE=${PAGE_SIZE:-500}
SCALE=${SCALE:-}
if [ -n "$SCALE" ]; then
  LISTS=${LISTS:-pages,count,first,keys}
else
  LISTS=${LISTS:-pages,count,first,keys,whole,last,newest,filtered}
fi
WARMUP=${WARMUP:-1s}
DURATION=${DURATION:-2s}
PUTS_DURING=${PUTS_DURING-pages}
PUT_RATE=${PUT_RATE:-500}
PUT_TIME=${PUT_TIME:-5s}
PUT_WARMUP=${PUT_WARMUP:-5s}
SETTLE=${SETTLE:-3}
HEAP=${HEAP:-256m}

# The data may exceed the default quota.
export ETCD_QUOTA_BACKEND_BYTES=${ETCD_QUOTA_BACKEND_BYTES:-$((4 * KEYS * ${SCALE:-1} * VALUE_SIZE + (2 << 30)))}

declare -A titles=(
  [pages]="all keys in pages of $PAGE_SIZE at one revision, a put between pages"
  [count]="count only"
  [first]="limit 1"
  [keys]="keys only"
  [whole]="the whole range, $(megabytes $((KEYS * VALUE_SIZE))) MB"
  [last]="limit 1, descending by key"
  [newest]="limit 1, descending by mod revision"
  [filtered]="limit 1, with a least mod revision"
)
# The heads of the table's columns; the results of column i are in lists-i.json.
columns=()
status=0

start_warm() { # server
  start_empty "$1"
  bench put --key-prefix warm/ --key-space 1000 --clients 8 --warmup 0s --duration "$PUT_WARMUP" >/dev/null
}

column() { # head keys
  local file=$results/lists-${#columns[@]}.json began=$SECONDS
  columns+=("$1")
  rm -f "$file"
  fill "$2" "$VALUE_SIZE"
  say "$1: filled in $((SECONDS - began)) s"
  # The table shows repeated lists. MetaStore builds its key index after the first list of keys.
  bench list --key-space "$2" --val-size "$VALUE_SIZE" --lists keys --warmup 0s --total 1 --give-up 120s >/dev/null || status=1
  sleep "$SETTLE"
  if ! bench list --key-space "$2" --val-size "$VALUE_SIZE" --page-size "$PAGE_SIZE" --lists "$LISTS" \
    --warmup "$WARMUP" --duration "$DURATION" --give-up 120s ${PUTS_DURING:+--puts-during "$PUTS_DURING"} \
    --put-rate "$PUT_RATE" --put-time "$PUT_TIME" --json "$file" >/dev/null; then
    say "$1: requests failed: $(sed -n 's/.*"errors": //p' "$file")"
    status=1
  fi
  server_memory 1 >"$file.memory"
  say "$1: done after $((SECONDS - began)) s"
}

# A time in milliseconds, with about three digits.
# shellcheck disable=SC2317  # line calls it by its name
duration() { # millis
  awk -v t="$1" 'BEGIN {
    if (t == "") printf "failed"
    else if (t >= 1000) printf "%.2f s", t / 1000
    else printf (t >= 100 ? "%.0f ms" : t >= 10 ? "%.1f ms" : "%.2f ms"), t
  }'
}

# shellcheck disable=SC2317  # line calls it by its name
time_of() { # field group column
  value "$results/lists-$3.json" "$1" "$2"
}

# shellcheck disable=SC2317  # line calls it by its name
memory_of() { # column
  cat "$results/lists-$1.json.memory"
}

# shellcheck disable=SC2317  # line calls it by its name
in_megabytes() { # bytes
  echo "$(megabytes "$1") MB"
}

# The command prints the figure of the column that is its last argument. The format is a function too.
line() { # label format command...
  local i first own
  first=$("${@:3}" 0)
  printf '| %s | %s |' "$1" "$("$2" "$first")"
  for ((i = 1; i < ${#columns[@]}; i++)); do
    own=$("${@:3}" "$i")
    printf ' %s | %s |' "$("$2" "$own")" "$(ratio "${first:+${own:+$(calculate "$own / $first")}}")"
  done
  echo
}

table() {
  local list
  ratio_heads request "${columns[@]}"
  for list in ${LISTS//,/ }; do line "${titles[$list]}" duration time_of medianMillis "$list"; done
  if [ -n "$PUTS_DURING" ]; then
    line "p99 of $PUT_RATE puts per second without a list" duration time_of p99 putsWithoutList
  fi
  for list in ${PUTS_DURING//,/ }; do
    line "the same during the list \`$list\`" duration time_of p99 "putsDuring-$list"
  done
  line 'resident memory at the end' in_megabytes memory_of
}

say "results go to $results, on $(stat -f -c %T "$WORK")"
if [ -n "$SCALE" ]; then
  METASTORE_JAVA_OPTS="${METASTORE_JAVA_OPTS-} -Xmx$HEAP" start_warm rocksdb
  column "$KEYS keys" "$KEYS"
  column "$((SCALE * KEYS)) keys" $((SCALE * KEYS))
  stop KILL
  rm -rf "$WORK/data-rocksdb"
  echo "$(machine), MetaStore on RocksDB with a heap of $HEAP, $VALUE_SIZE-byte values."
else
  for server in $SERVERS; do
    start_warm "$server"
    column "$server" "$KEYS"
    stop KILL
    rm -rf "$WORK/data-$server"
  done
  echo "$(machine), $KEYS keys with $VALUE_SIZE-byte values."
fi
echo
table
exit "$status"
