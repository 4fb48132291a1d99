#!/usr/bin/env bash
# Compares how many bytes a member writes to its disk, and sends to its peers, for each byte of a large value.
# It prints a Markdown table, and needs curl, ss, and 10 GB of disk space. The row volume also needs what
# cloud-volumes.sh needs.
#
#   tests/benchmarks/written-bytes.sh > table.md
#
# Settings from the environment, besides those of tests/benchmarks/servers.sh. Times are whole seconds.
#   SERVERS     ratios are to the first (etcd rocksdb)
#   ROWS        each runs on new members (objects peers volume large)
#     objects     32 clients compare and put random keys, as Kubernetes does, with one watch. Values have 3 to 17 KiB,
#                 are new each time, and compress to half. Every 10 s, the history is compacted to that of 10 s before.
#                 Lists in pages of 500 follow at once.
#     peers       the updates of objects on three members, with a tenth of the keys. It measures the bytes between them.
#     volume      64 clients put values of 8 KiB that compress to half, on a simulated volume of 1 ms, 3000 IOPS and
#                 125 MB/s. A restart and a list follow, when no file is in the page cache.
#     large       8 clients overwrite 1000 keys with values of 100 KiB that do not compress
#     cold        objects at a fixed rate, and five new keys per second that never change. It measures disk space.
#   ROUNDS      the table has their medians (3)
#   KEYS        of all rows but large (20000)
#   WARMUP      before the measurement of objects and volume (20)
#   DURATION    of objects; volume and large take half of it, and peers a tenth (30)
#   COLD        duration of that row (1800)
#   COLD_RATE   its updates per second (500)
#   TABLE_ONLY  1 to measure nothing, and print the results that are in WORK
set -euo pipefail
export LC_NUMERIC=C
MEMBERS=1
# shellcheck source=tests/benchmarks/servers.sh
. "$(dirname "$0")/servers.sh"
# shellcheck source=tests/benchmarks/generator.sh
. "$(dirname "$0")/generator.sh"
# shellcheck source=tests/benchmarks/volumes.sh
. "$(dirname "$0")/volumes.sh"
: "${SERVERS:=etcd rocksdb}" "${ROWS:=objects peers volume large}" "${ROUNDS:=3}" "${KEYS:=20000}" "${TABLE_ONLY:=}"
: "${WARMUP:=20}" "${DURATION:=30}" "${COLD:=1800}" "${COLD_RATE:=500}"
read -rd '' -a servers <<<"${SERVERS//,/ }" || true
ROWS=${ROWS//,/ }
export ETCD_QUOTA_BACKEND_BYTES=30000000000

object_values='--val-size 3072 --val-size-max 17408 --compressible'
updates="compare-and-put $object_values --random-keys --ranges 1 --watchers 1 --clients 32 --warmup 0s"
objects="$updates --range-keys $KEYS"
object_bytes=10240

check_settings() {
  local name
  for name in ROUNDS KEYS WARMUP DURATION COLD COLD_RATE; do
    [[ ${!name} =~ ^[1-9][0-9]*$ ]] || refuse "$name must be a whole number above 0, not '${!name}'"
  done
  for name in $ROWS; do
    [[ $name =~ ^(objects|peers|volume|large|cold)$ ]] || refuse "ROWS has the unknown row '$name': the top of $0 lists the rows"
  done
  for name in "${servers[@]}"; do
    [[ -n $TABLE_ONLY || -v SERVER_$name ]] || refuse "set SERVER_$name to the command of the server $name"
  done
}

run() { # file command
  generate "$@" || refuse "a load has failed: $(generator_failure "$1")"
}

# The bytes that the member has written so far: the sectors of its volume, or else the kernel's figure for its processes.
written_bytes() {
  local process
  if ((${#devices[@]})); then
    awk '{ printf "%.0f", $7 * 512 }' "$(block_folder 1)/stat"
  else
    for process in $(server_processes); do cat "/proc/$process/io"; done |
      awk '$1 == "write_bytes:" { sum += $2 } END { printf "%.0f", sum }'
  fi
}

# The bytes that the connections to the peer ports have carried so far, in both directions.
peer_bytes() {
  local m
  for m in $(members); do ss -tinH state established "sport = :$(($(client_port "$m") + 1))"; done |
    tr ' ' '\n' | awk -F : '$1 == "bytes_acked" || $1 == "bytes_received" { sum += $2 } END { printf "%.0f", sum }'
}

measure_puts() { # server row round value-bytes command [counter-of-bytes]
  local file=$results/$1.$2.$3.json counter=${6:-written_bytes} before puts
  before=$("$counter")
  run "$file" "$5"
  # A conflict puts nothing.
  puts=$(value "$file" puts)
  puts=${puts:-$(value "$file" succeeded)}
  record "${@:1:3}" bytes "$(calculate "($("$counter") - $before) / $puts / $4")"
  record "${@:1:3}" rate "$(calculate "$puts / $(value "$file" seconds)")"
  record "${@:1:3}" memory "$(megabytes "$(server_anonymous_memory)")"
}

measure_lists() { # server row round figure options
  local file=$results/$1.$2.$3.$4.json
  run "$file" "list --lists pages --key-space $KEYS --warmup 0s $5"
  record "${@:1:4}" "$(calculate "$(value "$file" medianMillis) / 1000")"
}

start_with_objects() { # server
  ETCD_AUTO_COMPACTION_RETENTION=10s start_empty "$1"
  run "$results/fill.json" "put --key-prefix watch/ --key-space $KEYS --sequential-keys --total $KEYS $object_values
    --clients 32 --conns $MEMBERS --warmup 0s"
}

measure_objects() { # server row round
  start_with_objects "$1"
  run "$results/warm-up.json" "$objects --duration ${WARMUP}s"
  measure_puts "$@" "$object_bytes" "$objects --duration ${DURATION}s"
  record "$@" disk "$(megabytes "$(server_disk "$1")")"
  measure_lists "$@" first-list "--key-prefix watch/ $object_values --total 1"
  measure_lists "$@" list "--key-prefix watch/ $object_values --total 5"
}

measure_peers() { # server row round
  # The functions that this one calls see these values.
  local MEMBERS=3 KEYS=$(((KEYS + 9) / 10))
  start_with_objects "$1"
  measure_puts "$@" "$object_bytes" \
    "$updates --range-keys $KEYS --conns $MEMBERS --duration $(((DURATION + 9) / 10))s" peer_bytes
}

measure_volume() { # server row round
  local keys="--val-size 8192 --compressible" began start
  attach_volumes 1 3000 125
  rm -rf "$WORK/data-$1"
  mkdir -p "$WORK/data-$1"
  mkdir -m 700 "$(volume 1)/data"
  ln -s "$(volume 1)/data" "$WORK/data-$1/m1"
  start "$1"
  run "$results/warm-up.json" "put $keys --key-space $KEYS --sequential-keys --total $((KEYS > 1000 * WARMUP ? KEYS : 1000 * WARMUP))
    --rate 1000 --clients 64 --warmup 0s"
  measure_puts "$@" 8192 "put $keys --key-space $KEYS --clients 64 --warmup 0s --duration $(((DURATION + 1) / 2))s"
  stop
  umount "$(volume 1)"
  mount "${devices[1]}" "$(volume 1)"
  began=$EPOCHREALTIME
  start "$1"
  start=$(calculate "$EPOCHREALTIME - $began")
  measure_lists "$@" first-list "$keys --total 1"
  record "$@" restart-and-list "$(calculate "$start + $(value "$results/$1.$2.$3.first-list.json" medianMillis) / 1000")"
}

measure_large() { # server row round
  start_empty "$1"
  measure_puts "$@" 102400 "put --val-size 102400 --key-space 1000 --clients 8 --warmup 0s --duration $(((DURATION + 1) / 2))s"
}

measure_cold() { # server row round
  local hot sizes=()
  start_with_objects "$1"
  # shellcheck disable=SC2086  # the options are meant to be split into words
  bench_in_background "$WORK/cold.log" put --key-prefix cold/ --key-space 1000000000 --sequential-keys $object_values \
    --rate 5 --warmup 0s --duration "${COLD}s"
  cold=$!
  run "$results/$1.$2.$3.json" "$objects --rate $COLD_RATE --duration ${COLD}s" &
  hot=$!
  while sleep 1 && sizes+=("$(megabytes "$(server_disk "$1")")") && kill -0 "$hot" 2>/dev/null; do :; done
  wait "$hot"
  wait "$cold" || refuse "the puts of cold keys have failed, see $WORK/cold.log"
  cold=''
  printf '%s\n' "${sizes[@]}" >"$results/$1.$2.$3.megabytes"
  record "$@" disk "$(printf '%s\n' "${sizes[@]:2*${#sizes[@]}/3}" | median)"
  record "$@" disk-max "$(printf '%s\n' "${sizes[@]}" | sort -n | tail -n 1)"
}

line() { # row title figure digits
  local server own cells="| $1: $2 |"
  [[ " $ROWS " == *" $1 "* ]] || return 0
  for server in "${servers[@]}"; do
    own=$(values "$server" "$1" "$3" | sort -g)
    cells+=" $(median_of "$4" "$server" "$1" "$3")"
    cells+=" ($(rounded "$(head -n 1 <<<"$own")" "$4")–$(rounded "$(tail -n 1 <<<"$own")" "$4")) |"
    [ "$server" = "${servers[0]}" ] || cells+=" $(ratio "$(median_of 4 "$server" "$1" "$3" "${servers[0]}")") |"
  done
  echo "$cells"
}

table() {
  local row
  printf '%s\n\n' "$(machine)"
  ratio_heads figure "${servers[@]}"
  for row in objects volume large; do
    line "$row" 'bytes written for each byte' bytes 2
    line "$row" 'puts per s' rate 0
    line "$row" 'memory without mapped files, MB' memory 0
  done
  line peers 'bytes between the members for each byte' bytes 2
  line objects 'data directory, MB' disk 0
  line objects 'the first list, s' first-list 2
  line objects 'a later list, s' list 2
  line volume 'a list after a restart, s' first-list 2
  line volume 'the restart and that list together, s' restart-and-list 2
  line cold 'data directory in the last third, MB' disk 0
  line cold 'largest data directory, MB' disk-max 0
}

end_member() {
  stop KILL
  detach_volumes
  rm -rf "$WORK"/data-*
}

cold=''
finish() {
  [ -z "$cold" ] || kill "$cold" 2>/dev/null || true
  stop_generator
  end_member
}

check_settings
if [ -z "$TABLE_ONLY" ]; then
  [[ $ROWS != *volume* ]] || build_volume
  trap finish EXIT
  start_generator
  for round in $(seq "$ROUNDS"); do
    for row in $ROWS; do
      for server in "${servers[@]}"; do
        say "round $round, $server, $row"
        "measure_$row" "$server" "$row" "$round"
        end_member
      done
    done
  done
fi
table
