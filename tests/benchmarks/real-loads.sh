#!/usr/bin/env bash
# Compares clusters under the loads that clusters really have, and prints a Markdown table of medians
# with the processor time of all members for each request.
# docs/internals/benchmarking.md has the method.
#
#   tests/benchmarks/real-loads.sh > table.md
#
# Settings from the environment, besides those of tests/benchmarks/servers.sh. Times are seconds.
#   SERVERS          in turn; a ratio is that of the last to the first (etcd rocksdb)
#   ROWS             separated by spaces (all kinds, see below):
#     start:R          R puts per second at random times, from the start of a cluster on
#     random:R         the same on warm members
#     mix:C            C clients that mix linearizable gets and puts
#     cas:C            C clients that compare and put watched keys
#     put:C            C clients that only put
#     large:C          C clients that put and get values of LARGE_SIZE
#     connect:C        C clients that connect, get and close
#     kube:N           a kube-apiserver on one new member, until it has created N ConfigMaps
#     far-random:R, far-mix:C, far-cas:C, far-put:C    the same with ROUND_TRIP between members
#     kill, silent     the first put after SIGKILL or SIGSTOP of the leader
#     stop             the longest pause of puts at SIGTERM of the leader
#     idle             processor time without requests
#   TLS              0 for plain text (1)
#   KUBE_APISERVER   the program (kube-apiserver)
#   ROUNDS           an odd number gives true medians (3)
#   DURATION         of a row with clients (6)
#   RANDOM_DURATION  of a row with random times (12)
#   START_DURATION   of the row start (20)
#   IDLE             of the row idle (8)
#   WARMUP           of each cluster, once (49); FAR_WARMUP for the far rows (28)
#   SETTLE           longest wait for members to become idle, before a fault and before the next server (5)
#   REST             before the rows idle and random of each round; etcd removes old logs every 30 s (30)
#   TIMES            leaders lost in each round, for each signal (2)
#   ROUND_TRIP       (20ms)
#   KEYS, VALUE_SIZE of most rows (10000, 256); LARGE_SIZE (524288)
#   MIX, CAS         options of bench mix (--gets 9 --puts 1) and of bench compare-and-put
#                    (--val-size 2048 --watchers 20 --ranges 10)
#   MEMBERS          at most 5 (3). Each server takes 20 ports from PORT on.
#   TABLE_ONLY       1 to measure nothing, and print the results that are in WORK
#
# Each result is in WORK/results as soon as it is measured. A run replaces the results of its own ROWS
# only. If a measurement fails, the others go on, the table says so, and the exit code is 1.
#
# ROUNDS=1 WARMUP=2 DURATION=1 ROWS='mix:8 kill' TIMES=1 tries it in a minute.
set -euo pipefail
export LC_NUMERIC=C
MEMBERS=${MEMBERS:-3} TLS=${TLS-1}
# shellcheck source=tests/benchmarks/servers.sh
. "$(dirname "$0")/servers.sh"
# shellcheck source=tests/benchmarks/generator.sh
. "$(dirname "$0")/generator.sh"
# shellcheck source=tests/benchmarks/api-server.sh
. "$(dirname "$0")/api-server.sh"
# shellcheck source=tests/benchmarks/real-loads-table.sh
. "$(dirname "$0")/real-loads-table.sh"
: "${SERVERS:=etcd rocksdb}" "${ROUNDS:=3}" "${TIMES:=2}" "${ROUND_TRIP:=20ms}" "${TABLE_ONLY:=}"
: "${ROWS:=start:100 random:100 mix:8 mix:100 cas:8 cas:100 put:8 put:100 put:1000 large:1 connect:1
  far-random:100 far-cas:100 kill silent stop idle kube:6000 kube:60000}"
: "${DURATION:=6}" "${RANDOM_DURATION:=12}" "${START_DURATION:=20}" "${IDLE:=8}" "${REST:=30}"
: "${WARMUP:=49}" "${FAR_WARMUP:=28}" "${SETTLE:=5}" "${KEYS:=10000}" "${VALUE_SIZE:=256}" "${LARGE_SIZE:=524288}"
: "${MIX:=--gets 9 --puts 1}" "${CAS:=--val-size 2048 --watchers 20 --ranges 10}"

read -rd '' -a servers <<<"${SERVERS//,/ }" || true
read -rd '' -a rows <<<"${ROWS//,/ }" || true
warmup_loads=(put:1000 cas:100 mix:100 put:100 mix:8 put:8 random:1000)
first_port=$PORT
# The history of all rounds exceeds the default quota.
export ETCD_QUOTA_BACKEND_BYTES=${ETCD_QUOTA_BACKEND_BYTES:-8000000000}
# The process groups of each running cluster.
declare -A clusters=()
proxy='' stage=''

refuse() {
  say "$*"
  exit 2
}

check_settings() {
  local name row
  for name in DURATION RANDOM_DURATION START_DURATION IDLE WARMUP FAR_WARMUP SETTLE REST; do
    [[ ${!name} =~ ^([0-9]+(\.[0-9]+)?)s?$ ]] || refuse "$name must be seconds, such as 10 or 0.5, not '${!name}'"
    printf -v "$name" %s "${BASH_REMATCH[1]}"
  done
  for name in ROUNDS TIMES KEYS VALUE_SIZE LARGE_SIZE MEMBERS; do
    [[ ${!name} =~ ^[1-9][0-9]*$ ]] || refuse "$name must be a whole number above 0, not '${!name}'"
  done
  ((MEMBERS <= 5)) || refuse "MEMBERS must be at most 5, not $MEMBERS"
  [[ $ROUND_TRIP =~ ^[0-9]+m?s$ ]] || refuse "ROUND_TRIP must be a time such as 20ms, not '$ROUND_TRIP'"
  for row in "${rows[@]}"; do
    [[ $row =~ ^((start|large|connect|kube|(far-)?(random|mix|cas|put)):[1-9][0-9]*|kill|silent|stop|idle)$ ]] ||
      refuse "ROWS has the unknown row '$row': the top of $0 lists the rows"
    [[ $MEMBERS -ge 3 || ! $row =~ ^(kill|silent|stop)$ ]] || refuse "the row $row needs at least 3 MEMBERS"
    [[ -n $TABLE_ONLY || $row != kube:* ]] || command -v "$KUBE_APISERVER" >/dev/null ||
      refuse "the row $row needs $KUBE_APISERVER: set KUBE_APISERVER, or leave the row out of ROWS"
  done
  for name in "${servers[@]}"; do
    [[ $name =~ ^[A-Za-z0-9_]+$ && -v SERVER_$name ]] || refuse "set SERVER_$name to the command of the server $name"
  done
}

rows_like() { # regular expression
  printf '%s\n' "${rows[@]}" | grep -E "^($1)" || true
}

calculate() { awk "BEGIN { printf \"%.6f\", $1 }"; }

record() { # server row figure number
  echo "$4" >>"$results/$1/$2.$3"
}

failed() { # server row reason
  say "FAILED: $1, $2: $3"
  echo "$1: $3" >>"$results/$1/$2.failed"
}

# Makes the functions of servers.sh act on a server's cluster.
use() { # server
  local i
  for i in "${!servers[@]}"; do
    if [ "${servers[i]}" = "$1" ]; then PORT=$((first_port + 20 * i)); fi
  done
  read -ra groups <<<"none ${clusters[$1]:-}"
  unset 'groups[0]'
}

launch_member() { # server member
  launch "$1" "$2"
  clusters[$1]=${groups[*]}
}

# In a subshell, because await_member ends its shell at a failure.
await_cluster() { # server
  (for m in $(members); do await_member "$1" "$m"; done)
}

end_cluster() { # server
  use "$1"
  stop KILL
  unset "clusters[$1]"
  rm -rf "$WORK/data-$1"
}

# Starts an empty cluster. If that fails, so do the given rows.
start_cluster() { # server row...
  local server=$1 m row
  shift
  end_cluster "$server"
  for m in $(members); do launch_member "$server" "$m"; done
  await_cluster "$server" && return
  for row in "$@"; do failed "$server" "$row" "no start, see $WORK/server-$server-m*.log"; done
  end_cluster "$server"
  return 1
}

# Waits until the members use less than a fifth of a processor: they merge files and compile after a load.
settle() {
  local before i
  for ((i = 0; i < $(rounded "$(calculate "$SETTLE * 4")"); i++)); do
    before=$(server_cpu)
    sleep 0.25
    if [[ $(calculate "($(server_cpu) - $before < 0.05)") == 1.* ]]; then break; fi
  done
}

largest_member_megabytes() {
  local m
  megabytes "$(for m in $(members); do server_memory "$m" && echo; done | sort -g | tail -n 1)"
}

# The command of bench for a row.
load() { # row seconds
  local kind=${1#far-} n=${1#*:} keys="--key-space $KEYS --val-size $VALUE_SIZE" conns in_turns
  # A client of etcd's library has a connection to each member. Here up to 50 callers share one.
  in_turns="--clients $n --round-robin --conns $((MEMBERS * (n < 400 ? 1 + n / 50 : 8)))"
  conns=$((MEMBERS * (n <= 60 ? 2 : (n + 29) / 30)))
  case ${kind%:*} in
    start | random) echo -n "put $keys --arrivals random --rate $n --conns $MEMBERS" ;;
    mix) echo -n "mix $keys $MIX $in_turns" ;;
    large) echo -n "mix --gets 1 --puts 1 --prefill --key-prefix large/ --key-size 16 --key-space 20 --val-size $LARGE_SIZE $in_turns" ;;
    connect) echo -n "range $keys --reconnect $in_turns" ;;
    cas) echo -n "compare-and-put $CAS $in_turns" ;;
    put) if ((conns > n)); then echo -n "put $keys $in_turns"; else echo -n "put $keys --clients $n --conns $conns"; fi ;;
  esac
  echo " --warmup 0s --duration $(rounded "$(calculate "$2 * 1000")")ms"
}

measure_load() { # server row round seconds
  local file=$results/$1/$2.$3.json before cpu latency=latencyMillis
  say "round $3, $1, $2"
  before=$(server_cpu)
  if ! generate "$file" "$(load "$2" "$4")"; then
    failed "$1" "$2" "round $3: $(generator_failure "$file")"
    return 0
  fi
  cpu=$(calculate "($(server_cpu) - $before) * 1000 / $(value "$file" succeeded)")
  if [[ $2 == *mix:* ]]; then
    latency=putLatencyMillis
    record "$1" "$2" get-p50 "$(value "$file" p50 getLatencyMillis)"
  fi
  record "$1" "$2" cpu "$cpu"
  record "$1" "$2" rate "$(value "$file" perSecond)"
  record "$1" "$2" p50 "$(value "$file" p50 "$latency")"
  record "$1" "$2" p99 "$(value "$file" p99 "$latency")"
}

# A failure is only reported: the rows show whether it lasts.
warm_up() { # server seconds
  local row file=$results/$1/warm-up.json
  say "warming $1 up"
  generate "$file" "put --sequential-keys --key-space $KEYS --val-size $VALUE_SIZE --total $KEYS --warmup 0s
    --clients 500 --conns $MEMBERS" || say "filling $1 failed: $(generator_failure "$file")"
  [ "$2" != 0 ] || return 0
  for row in "${warmup_loads[@]}"; do
    generate "$file" "$(load "$row" "$(calculate "$2 / ${#warmup_loads[@]}")")" ||
      say "warming $1 up with $row failed: $(generator_failure "$file")"
  done
}

measure_idle() { # server
  local before
  before=$(server_cpu)
  sleep "$IDLE"
  if await_cluster "$1"; then
    record "$1" idle percent "$(calculate "($(server_cpu) - $before) * 100 / $IDLE / $MEMBERS")"
  else
    failed "$1" idle "a member does not answer"
  fi
}

# Measures the rows without a full load. Both servers merge or remove files long after such a load, on the same disk.
light_rows() { # round row...
  local round=$1 server row
  shift
  [[ $* =~ idle|random: ]] || return 0
  say "round $round, resting for $REST s"
  sleep "$REST"
  for server in "${servers[@]}"; do
    [ -n "${clusters[$server]:-}" ] || continue
    use "$server"
    if [[ " $* " == *" idle "* ]]; then measure_idle "$server"; fi
    for row in "$@"; do
      if [[ $row == *random:* ]]; then measure_load "$server" "$row" "$round" "$RANDOM_DURATION" && settle; fi
    done
  done
}

full_rows() { # round row...
  local round=$1 server row
  shift
  for server in "${servers[@]}"; do
    [ -n "${clusters[$server]:-}" ] || continue
    use "$server"
    for row in "$@"; do
      [[ $row =~ idle|random: ]] || measure_load "$server" "$row" "$round" "$DURATION"
    done
    if [ -z "$proxy" ]; then record "$server" loaded memory "$(largest_member_megabytes)"; fi
    settle
  done
}

# One cluster of each server lives through all rounds, and is idle while another is measured.
warm_rounds() { # warm-up row...
  local seconds=$1 server round
  shift
  for server in "${servers[@]}"; do
    if start_cluster "$server" "$@"; then warm_up "$server" "$seconds" && settle; fi
  done
  for round in $(seq "$ROUNDS"); do
    light_rows "$round" "$@"
    full_rows "$round" "$@"
  done
}

near_rows() { # row...
  rm -f "$results"/*/loaded.*
  warm_rounds "$WARMUP" "$@"
}

far_rows() { # row...
  local server m port forwards=()
  PEER_LISTEN_OFFSET=10
  for server in "${servers[@]}"; do
    use "$server"
    for m in $(members); do
      port=$(($(client_port "$m") + 1))
      forwards+=("$port:$((port + PEER_LISTEN_OFFSET))")
    done
  done
  : >"$WORK/proxy.log"
  # shellcheck disable=SC2086  # the command is meant to be split into words
  setsid $BENCH delay --round-trip "$ROUND_TRIP" --forward "$(joined "${forwards[@]}")" \
    >>"$WORK/proxy.log" 2>&1 </dev/null &
  proxy=$!
  disown "$proxy"
  until grep -q 'listening' "$WORK/proxy.log"; do
    kill -0 "$proxy" 2>/dev/null || refuse "the proxy has ended: $(tail -n 1 "$WORK/proxy.log")"
    sleep 0.1
  done
  warm_rounds "$FAR_WARMUP" "$@"
}

# Signals the leader while the other members get puts, and brings it back. Fails if the cluster is not whole.
lose_leader() { # server row number
  local file=$results/$1/$2.$3.json leads group fault figure=firstPutMillis
  say "round $3, $1, $2"
  settle
  leads=$(leader) || return
  group=-${groups[leads]}
  case $2 in
    kill) fault="kill -KILL -- $group" ;;
    silent) fault="kill -STOP -- $group" ;;
    stop)
      fault="kill -TERM -- $group; while kill -0 -- $group 2>/dev/null; do sleep 0.1; done"
      figure=longestPauseMillis
      ;;
  esac
  if AT=$(members | grep -vx "$leads") generate "$file" "failover --conns $((MEMBERS - 1)) --key-space $KEYS
    --val-size $VALUE_SIZE --warmup 500ms --after 500ms --give-up 30s" "-- bash -c '$fault'"; then
    record "$1" "$2" millis "$(value "$file" "$figure")"
  else
    failed "$1" "$2" "round $3: $(generator_failure "$file")"
  fi
  if [ "$2" = silent ]; then
    kill -CONT -- "$group"
  else
    kill_member "$leads" 2>/dev/null || true
    launch_member "$1" "$leads"
  fi
  await_cluster "$1"
}

measure_start() { # server row round
  local began
  began=$(date +%s.%N)
  start_cluster "$1" "$2" || return 0
  record "$1" "$2" ready "$(calculate "$(date +%s.%N) - $began")"
  measure_load "$1" "$2" "$3" "$START_DURATION"
  record "$1" "$2" memory "$(largest_member_megabytes)"
}

# Each round has a new cluster of each server. Its leader is lost after the row start.
fresh_rows() {
  local round server row time
  # The generator's own warm-up, on a cluster that is not measured.
  if [ -n "$(rows_like start)" ] && start_cluster "${servers[0]}"; then
    generate "$WORK/generator.json" "$(load random:3000 "$(calculate "$START_DURATION / 4")")" || true
    end_cluster "${servers[0]}"
  fi
  for round in $(seq "$ROUNDS"); do
    for server in "${servers[@]}"; do
      for row in $(rows_like start); do measure_start "$server" "$row" "$round"; done
      for row in $(rows_like 'kill|silent|stop'); do
        for time in $(seq "$TIMES"); do
          [ -n "${clusters[$server]:-}" ] || start_cluster "$server" "$row" || break
          if ! lose_leader "$server" "$row" "$round.$time"; then
            failed "$server" "$row" "round $round.$time: no leader or a missing member, see $WORK/server-$server-m*.log"
            end_cluster "$server"
          fi
        done
      done
      end_cluster "$server"
    done
  done
}

# The rows share a member and an API server: each goes on where the smaller one has ended.
measure_kube() { # server round row...
  local server=$1 round=$2 row began before made=0
  shift 2
  start_cluster "$server" "$@" || return 0
  start_api_server || made=''
  began=$EPOCHREALTIME before=$(server_cpu)
  for row in $(printf '%s\n' "$@" | sort -u -t : -k 2n); do
    say "round $round, $server, $row"
    if [ -n "$made" ] && create_config_maps $((${row#*:} - made)); then
      made=${row#*:}
      record "$server" "$row" rate "$(calculate "$made / ($EPOCHREALTIME - $began)")"
      record "$server" "$row" seconds "$(calculate "$(server_cpu) - $before")"
    else
      made=''
      failed "$server" "$row" "round $round: see $WORK/api-server.log"
    fi
  done
  stop_api_server
  end_cluster "$server"
}

kube_rows() { # row...
  local MEMBERS=1 round server
  for round in $(seq "$ROUNDS"); do
    for server in "${servers[@]}"; do measure_kube "$server" "$round" "$@"; done
  done
}

end_stage() {
  local server
  stop_api_server
  for server in "${!clusters[@]}"; do end_cluster "$server"; done
  if [ -n "$proxy" ]; then end_group "$proxy"; fi
}

# Runs a function for some rows in a shell of its own, so that no failure reaches the other rows.
run_stage() { # function regular-expression
  local chosen row server
  mapfile -t chosen < <(rows_like "$2")
  ((${#chosen[@]} > 0)) || return 0
  (
    trap end_stage EXIT
    trap 'exit 1' TERM
    "$1" "${chosen[@]}"
  ) &
  stage=$!
  if ! wait "$stage"; then
    for row in "${chosen[@]}"; do
      for server in "${servers[@]}"; do failed "$server" "$row" "the rounds ended early, see the message before"; done
    done
  fi
  stage=''
}

end_run() {
  if [ -n "$stage" ]; then kill "$stage" 2>/dev/null && { wait "$stage" || true; }; fi
  stop_generator
}

check_settings
if [ -z "$TABLE_ONLY" ]; then
  for server in "${servers[@]}"; do
    mkdir -p "$results/$server"
    for row in "${rows[@]}"; do rm -f "$results/$server/$row".*; done
  done
  say "results go to $results"
  trap end_run EXIT
  start_generator
  run_stage near_rows 'random|mix|cas|put|large|connect|idle'
  run_stage far_rows far-
  run_stage fresh_rows 'start|kill|silent|stop'
  run_stage kube_rows kube
  say "done after $SECONDS s"
fi
table
