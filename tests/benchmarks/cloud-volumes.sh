#!/usr/bin/env bash
# Compares clusters of three members on simulated cloud volumes, under the load of Kubernetes, and prints a Markdown table for
# each kind of volume. It needs root, gcc, pkg-config and libfuse3-dev. A server takes 13 minutes on each kind.
#
#   tests/benchmarks/cloud-volumes.sh > tables.md
#
# Settings from the environment, besides those of tests/benchmarks/servers.sh. Times are whole seconds.
#   SERVERS     ratios are to the first (etcd rocksdb). A server whose name begins with etcd is saved by etcdctl.
#   VOLUMES     each as the milliseconds of a request, IOPS and MB per second (1:3000:125 4:500:25)
#   ROWS        they run on one cluster, in the order given (steady quiet double follower leader all)
#     steady      five compactions, and a backup onto the leader's volume
#     quiet       nothing but the load
#     double      the load of twice as many nodes
#     follower    another program keeps a follower's volume busy; the clients use the other two members
#     leader      the same for the member that leads at first
#     all         all volumes are busy
#   ROUNDS      new clusters of each server on each volume; the table has their medians (1)
#   NODES       of Kubernetes (500)
#   KEYS        of 2 KiB, which are in the store beforehand (50000)
#   WARMUP      under eight times the load (30)
#   STEADY      duration of that row (600)
#   DURATION    of the other rows (20)
#   DELAY       from when one volume becomes busy until the measurement (10)
#   TABLE_ONLY  1 to measure nothing, and print the results that are in WORK
set -euo pipefail
export LC_NUMERIC=C
MEMBERS=3
# shellcheck source=tests/benchmarks/servers.sh
. "$(dirname "$0")/servers.sh"
# shellcheck source=tests/benchmarks/generator.sh
. "$(dirname "$0")/generator.sh"
# shellcheck source=tests/benchmarks/volumes.sh
. "$(dirname "$0")/volumes.sh"
: "${SERVERS:=etcd rocksdb}" "${VOLUMES:=1:3000:125 4:500:25}" "${ROWS:=steady quiet double follower leader all}"
: "${ROUNDS:=1}" "${NODES:=500}" "${KEYS:=50000}" "${WARMUP:=30}" "${STEADY:=600}" "${DURATION:=20}" "${DELAY:=10}" "${TABLE_ONLY:=}"
read -rd '' -a servers <<<"${SERVERS//,/ }" || true
VOLUMES=${VOLUMES//,/ } ROWS=${ROWS//,/ }

declare -A titles=([steady]='steady, with a backup' [quiet]='quiet volumes' [double]='twice the load'
  [follower]="a follower's is busy" [leader]="the leader's is busy" [all]='all are busy')
# The processes that run beside the load of a row.
companions=()

check_settings() {
  local name
  for name in ROUNDS NODES KEYS WARMUP STEADY DURATION DELAY; do
    [[ ${!name} =~ ^[1-9][0-9]*$ ]] || refuse "$name must be a whole number above 0, not '${!name}'"
  done
  for name in $VOLUMES; do
    [[ $name =~ ^[1-9][0-9]*(:[1-9][0-9]*){2}$ ]] || refuse "VOLUMES has '$name', but a volume looks like 1:3000:125"
  done
  for name in $ROWS; do
    [ -n "${titles[$name]:-}" ] || refuse "ROWS has the unknown row '$name': the top of $0 lists the rows"
  done
  for name in "${servers[@]}"; do
    [[ -n $TABLE_ONLY || -v SERVER_$name ]] || refuse "set SERVER_$name to the command of the server $name"
  done
}

# Runs a command in the background, as soon as the load has prepared itself.
beside_load() { # command...
  {
    until grep -q 'the load begins' "$WORK/generator.log" || [ ! -e "$WORK/running" ]; do sleep 0.1; done
    "$@"
  } &
  companions+=($!)
}

# Fails if one of them has failed.
end_companions() {
  local process status=0
  rm -f "$WORK/running"
  for process in "${companions[@]}"; do wait "$process" || status=1; done
  companions=()
  return "$status"
}

back_up() { # server member
  local command=SERVER_$1 saver=etcdctl due=$((SECONDS + STEADY / 2))
  [[ $1 == etcd* ]] || saver=${!command%% serve*}
  while ((SECONDS < due)) && [ -e "$WORK/running" ]; do sleep 1; done
  $saver snapshot save "$(volume "$2")/backup" --endpoints "$(endpoints "$2")" &>"$WORK/backup-$1.log"
}

leader_changes() {
  local m
  for m in $(members); do metric "$m" etcd_server_leader_changes_seen_total && echo; done | sort -n | tail -n 1
}

measure_row() { # server volume row
  local file=$results/$1.$2.$3.json nodes=$NODES seconds=$DURATION delay=0 busy=0 leads m reads writes changes kind figure
  local result=("$1" "$2 $3" "$EPOCHSECONDS")
  say "$1, $2, $3"
  for m in $(members); do await_member "$1" "$m"; done
  leads=$(leader) reads=$(volume_requests reads) writes=$(volume_requests writes) changes=$(leader_changes)
  : >"$WORK/generator.log"
  touch "$WORK/running"
  case $3 in
    steady) seconds=$STEADY && beside_load keep_cached && beside_load back_up "$1" "$leads" ;;
    double) nodes=$((2 * NODES)) ;;
    follower) delay=$DELAY busy=$((leads % MEMBERS + 1)) && beside_load keep_busy "$busy" ;;
    leader) delay=$DELAY busy=$leads && beside_load keep_busy "$busy" ;;
    all) for m in $(members); do beside_load keep_busy "$m"; done ;;
  esac
  # Failed requests are a figure here.
  AT=$(members | grep -vx "$busy") generate "$file" "kubernetes --nodes $nodes --conns $((busy ? 2 : 3))
    --warmup ${delay}s --duration ${seconds}s" || say "$(generator_failure "$file")"
  end_companions || refuse "a program beside the load has failed, see the logs in $WORK"
  [ -s "$file" ] || exit 1
  for kind in write get; do
    for figure in p50 p99; do record "${result[@]}" "$kind-$figure" "$(value "$file" "$figure" "${kind}LatencyMillis")"; done
  done
  record "${result[@]}" failed $(($(value "$file" failed) + $(value "$file" outstanding)))
  record "${result[@]}" leaders $(($(leader_changes) - changes))
  record "${result[@]}" disk-reads $(($(volume_requests reads) - reads))
  record "${result[@]}" disk-writes "$(calculate "($(volume_requests writes) - $writes) / (0.19 * $nodes * ($delay + $seconds))")"
}

measure_server() { # server volume
  local m row
  # shellcheck disable=SC2086  # the three numbers are meant to be split into words
  attach_volumes ${2//:/ }
  record limit "$2" "$EPOCHSECONDS" millis "$(write_millis)"
  mkdir -p "$WORK/data-$1"
  for m in $(members); do
    mkdir -m 700 "$(volume "$m")/data"
    ln -sfn "$(volume "$m")/data" "$WORK/data-$1/m$m"
  done
  ETCD_AUTO_COMPACTION_RETENTION=$(((STEADY + 4) / 5))s start "$1"
  fill "$KEYS" 2048 --compressible
  generate "$results/warm-up.json" "kubernetes --nodes $((8 * NODES)) --gets 400 --conns 3 --warmup 0s --duration ${WARMUP}s" ||
    say "the warm-up has failed: $(generator_failure "$results/warm-up.json")"
  for row in $ROWS; do measure_row "$1" "$2" "$row"; done
  stop KILL
  detach_volumes
}

line() { # volume row title figure digits [divisor]
  local server own first='' cells="| ${titles[$2]}: $3 |"
  for server in "${servers[@]}"; do
    own=$(median_of 3 "$server" "$1 $2" "$4")
    cells+=" ${own:+$(rounded "$(calculate "$own / ${6:-1}")" "$5")} |"
    if [ "$server" = "${servers[0]}" ]; then
      first=${own#0.000}
    else
      cells+=" ${own:+${first:+$(ratio "$(calculate "$own / $first")")}} |"
    fi
  done
  echo "$cells"
}

table() { # volume
  local row kind limit
  limit=$(median_of 2 limit "$1" millis)
  # shellcheck disable=SC2086,SC2183  # the three numbers are meant to be split into words
  printf '\nVolumes of %s ms, %s IOPS and %s MB/s. The limit is one durable write, which takes %s ms.\n\n' ${1//:/ } "$limit"
  ratio_heads figure "${servers[@]}"
  for row in $ROWS; do
    for kind in write get; do
      line "$1" "$row" "p50 of a $kind, ms" "$kind-p50" 1
      line "$1" "$row" "p99 of a $kind, ms" "$kind-p99" 0
    done
    line "$1" "$row" 'failed requests' failed 0
    line "$1" "$row" 'changes of the leader' leaders 0
    [[ $row =~ steady|quiet|double ]] || continue
    line "$1" "$row" 'p50 of a write, in times the limit' write-p50 1 "$limit"
    line "$1" "$row" "disk writes for each client's write" disk-writes 2
    line "$1" "$row" 'disk reads' disk-reads 0
  done
}

finish() {
  stop_generator
  stop KILL
  end_companions || true
  detach_volumes
}

check_settings
if [ -z "$TABLE_ONLY" ]; then
  build_volume
  trap finish EXIT
  start_generator
  for shape in $VOLUMES; do
    for _ in $(seq "$ROUNDS"); do
      for server in "${servers[@]}"; do measure_server "$server" "$shape"; done
    done
  done
fi
for shape in $VOLUMES; do table "$shape"; done
