#!/usr/bin/env bash
# Compares the backups and restores of servers with one member, and prints a Markdown table.
#
#   tests/benchmarks/backups.sh > table.md
#
# Settings from the environment, besides those of tests/benchmarks/servers.sh:
#   SERVERS     in this order; ratios are to the first (etcd rocksdb). A name that begins with etcd uses etcd's tools.
#               Any other uses the program of its server, so SERVER_old='/opt/old/bin/metastore serve' adds a release.
#   KEYS        at least 100 (500000)
#   VALUE_SIZE  bytes, which compress to half (4096)
#   RATE        puts per second during a backup, of random keys at random times (200)
#   WARMUP      under these puts (5s)
#   STEPS       what is measured; a restore needs idle or loaded before it (idle loaded etcdctl archive restore)
#   ETCDCTL     etcd's client (etcdctl)
#   ETCDUTL     etcd's program for restores (etcdutl if it is installed, otherwise ETCDCTL)
#
# The filled data stay in WORK/filled-*, and a later run with the same WORK starts from a copy of them.
# The figures are also in WORK/results/figures.tsv.
#
# KEYS=1000 WARMUP=0s tries it in half a minute.
set -euo pipefail
export LC_NUMERIC=C
MEMBERS=1 TLS=0
# shellcheck source=tests/benchmarks/servers.sh
. "$(dirname "$0")/servers.sh"
: "${SERVERS:=etcd rocksdb}" "${KEYS:=500000}" "${VALUE_SIZE:=4096}" "${RATE:=200}" "${WARMUP:=5s}"
: "${STEPS=idle loaded etcdctl archive restore}" "${ETCDCTL:=etcdctl}"
: "${ETCDUTL:=$(command -v etcdutl || echo "$ETCDCTL")}"

read -rd '' -a servers <<<"$SERVERS" || true
for name in KEYS VALUE_SIZE RATE; do
  [[ ${!name} =~ ^[1-9][0-9]*$ ]] || refuse "$name must be a whole number above 0, not '${!name}'"
done
((KEYS >= 100)) || refuse "KEYS must be at least 100, not $KEYS"
for server in "${servers[@]}"; do
  [[ -v SERVER_$server ]] || refuse "set SERVER_$server to the command of the server $server"
done
for step in $STEPS; do
  [[ $step =~ ^(idle|loaded|etcdctl|archive|restore)$ ]] || refuse "STEPS has the unknown step '$step'"
done
[[ $STEPS != *restore* || $STEPS =~ (idle|loaded).*restore ]] || refuse "STEPS needs idle or loaded before restore"
command -v "$ETCDCTL" >/dev/null || refuse "this script needs etcdctl"

export ETCD_QUOTA_BACKEND_BYTES=${ETCD_QUOTA_BACKEND_BYTES:-$((4 * KEYS * VALUE_SIZE + (2 << 30)))}
keys=(--key-space "$KEYS" --val-size "$VALUE_SIZE" --compressible --give-up 60s)
saved=$WORK/saved

# The functions below are about $server, whose programs are $saver and $restorer.
note() { # figure expression
  record "$server" backups 1 "$1" "$(calculate "$2")"
}

timed() { # figure command...
  local began
  sync -f "$WORK"
  began=$EPOCHREALTIME
  "${@:2}" >/dev/null
  note "$1" "$EPOCHREALTIME - $began"
}

copy() { # from to
  cp -a --reflink=never "$1" "$2"
  sync -f "$2"
}

# Waits until the server has done the background work of its start.
settle() {
  local before end=$((SECONDS + START_SECONDS_MAX))
  while before=$(server_cpu) && sleep 1 && ((SECONDS < end)); do
    [[ $(calculate "$(server_cpu) - $before") != 0.0* ]] || break
  done
}

prepare() {
  local filled=$WORK/filled-$server-${KEYS}x$VALUE_SIZE
  if [ ! -d "$filled" ]; then
    start_empty "$server"
    fill "$KEYS" "$VALUE_SIZE" --compressible
    stop
    mv "$WORK/data-$server" "$filled"
  fi
  rm -rf "$WORK/data-$server" "$saved"
  mkdir "$saved"
  timed copy-seconds copy "$filled" "$WORK/data-$server"
  start "$server"
  # An earlier release may have filled the data.
  [[ $server == etcd* ]] || "$saver" upgrade finalize --endpoints "$(endpoints 1)" >/dev/null
  settle
}

step_idle() {
  rm -f "$saved/own"
  timed idle-seconds "$saver" snapshot save "$saved/own" --endpoints "$(endpoints 1)"
  note size "$(stat -c %s "$saved/own") / 1e6"
}

save_under_puts() { # program file figure...
  local result=$results/$3-$server.json figure process peak
  rm -f "$2"
  sync -f "$WORK"
  # Resets the peak of the resident memory.
  for process in $(server_processes); do echo 5 >"/proc/$process/clear_refs"; done
  measure "$result" put "${keys[@]}" --arrivals random --rate "$RATE" --warmup "$WARMUP" \
    --during "${1@Q} snapshot save ${2@Q} --endpoints $(endpoints 1)"
  peak=$(for process in $(server_processes); do cat "/proc/$process/status"; done |
    awk '/^VmHWM/ { kib += $2 } END { print kib }')
  for figure in "${@:3}"; do
    note "$figure-seconds" "$(value "$result" seconds)"
    note "$figure-p99" "$(value "$result" p99 latencyMillis)"
    note "$figure-memory" "$peak * 1024 / 1e6"
  done
}

step_loaded() {
  local names=(loaded)
  [[ $server != etcd* ]] || names+=(etcdctl)
  save_under_puts "$saver" "$saved/own" "${names[@]}"
}

step_etcdctl() {
  [[ $server == etcd* && $STEPS == *loaded* ]] || save_under_puts "$ETCDCTL" "$saved/etcd" etcdctl
  rm -f "$saved/etcd"
}

# Starts the member again with an archive, and takes the figures of the next snapshot from its log.
archive_once() { # figure interval
  local log=$WORK/server-$server-m1.log command=SERVER_$server before line
  local "$command=${!command} --archive-dir $saved/archive --archive-interval 1s --archive-snapshot-interval $2"
  stop
  before=$(wc -l <"$log")
  start "$server"
  until line=$(grep -m 1 'snapshot archived' <(tail -n "+$((before + 1))" "$log")); do
    if ! alive 1 || (($(metric 1 metastore_archive_failing) > 0)); then
      say "server $server archives no snapshot, see $log"
      exit 1
    fi
    sleep 1
  done
  [[ $line =~ took-ms=([0-9]+) ]]
  note "$1-seconds" "${BASH_REMATCH[1]} / 1000"
  [[ $line =~ sent-bytes=([0-9]+) || $line =~ bytes=([0-9]+) ]]
  note "$1-size" "${BASH_REMATCH[1]} / 1e6"
}

step_archive() {
  [[ $server != etcd* ]] || return 0
  mkdir "$saved/archive"
  archive_once first 24h
  bench put "${keys[@]}" --total $((KEYS / 1000 + 1)) --warmup 0s >/dev/null
  archive_once second 1s
  stop
  rm -r "$saved/archive"
  start "$server"
}

restore_and_start() {
  local command=SERVER_$server engine=()
  if [[ ${!command} =~ --storage[\ =]([^ ]+) ]]; then engine=(--storage "${BASH_REMATCH[1]}"); fi
  "$restorer" snapshot restore "$saved/own" --name m1 --data-dir "$WORK/data-$server/m1" "${engine[@]}" \
    --initial-cluster "m1=$(peer_url 1)" --initial-advertise-peer-urls "$(peer_url 1)"
  start "$server"
}

step_restore() {
  stop KILL
  rm -rf "$WORK/data-$server"
  timed restore-seconds restore_and_start
  if (($(metric 1 etcd_debugging_mvcc_keys_total) != KEYS)); then
    say "server $server does not have $KEYS keys after its restore"
    exit 1
  fi
}

line() { # label figure digits
  printf '| %s | %s |' "$1" "$(median_of "$3" "${servers[0]}" backups "$2")"
  for server in "${servers[@]:1}"; do
    printf ' %s | %s |' "$(median_of "$3" "$server" backups "$2")" \
      "$(ratio "$(values "$server" backups "$2" "${servers[0]}")")"
  done
  echo
}

lines_under_puts() { # label figure
  line "$1 under the puts, s" "$2-seconds" 1
  line 'p99 of a put meanwhile, ms' "$2-p99" 1
  line 'peak of resident memory meanwhile, MB' "$2-memory" 0
}

say "results go to $results"
: >"$figures"
record server row round figure value
for server in "${servers[@]}"; do
  name=SERVER_$server
  saver=${!name%% *} restorer=${!name%% *}
  [[ $server != etcd* ]] || saver=$ETCDCTL restorer=$ETCDUTL
  prepare
  for step in $STEPS; do
    say "$SECONDS s: $server, $step"
    "step_$step"
  done
  stop KILL
  rm -rf "$WORK/data-$server" "$saved"
done
say "done after $SECONDS s"

echo "$(machine). One member with $KEYS values of $VALUE_SIZE bytes that compress to half. The load is $RATE puts per second."
echo
ratio_heads figure "${servers[@]}"
line 'plain copy of the data directory, s' copy-seconds 1
line "the server's own backup, idle, s" idle-seconds 1
line 'its size, MB' size 0
lines_under_puts 'the same backup' loaded
lines_under_puts "\`etcdctl snapshot save\`" etcdctl
line 'restore until the member serves, s' restore-seconds 1
line 'first snapshot in an archive, s' first-seconds 1
line 'written for it, MB' first-size 0
line 'second snapshot, after a thousandth of the keys have changed, s' second-seconds 1
line 'written for it, MB' second-size 0
