#!/usr/bin/env bash
# Compares servers under the loads that clusters really have: etcd, releases, builds, or options of the JVM. Each has
# a cluster, and the loads take turns on them. It prints a Markdown table of medians and ratios, with the processor
# time and the context switches of all members for each request. docs/internals/benchmarking.md has the method.
#
#   tests/benchmarks/real-loads.sh > table.md
#
# Settings from the environment, besides those of tests/benchmarks/servers.sh. Times are seconds.
#   SERVERS          any number of names (etcd rocksdb). A name with only OPTIONS_<name> runs this build.
#   QUOTAS_<name>    number of quotas on that server, each over ten of the KEYS; not with TLS. It needs curl. A name
#                    with only this setting runs this build.
#   BASELINE         ratios are to the first server, and to this one (none)
#   ROWS             separated by spaces (see below). These loads run on warm members. With new- before them they
#                    run on members that have just started, and with far- on members that are ROUND_TRIP apart:
#     random:R         R puts per second at random times
#     mix:C            C clients that mix linearizable gets and puts
#     cas:C            C clients that compare and put watched keys
#     put:C, get:C     C clients that only put, or only get
#     large:C          C clients that put and get values of LARGE_SIZE
#     blob:C           C clients that put values of 100 KiB to new keys
#     bulk:C           C clients that put BULK_KEYS new keys of 1 kB, in transactions of 50
#     connect:C        C clients that connect, get and close
#                    The other rows:
#     putflood:C       50 puts per second beside a greedy client that sends C puts of 100 KiB at a time
#     smallflood:C     the same beside C small gets and puts at a time
#     listflood:C      the same beside C lists of 20 MB at a time
#                      With pool- before these three, the greedy client has 100 connections, or C if that is fewer.
#     userflood:C      the share of a user beside another one on eight hosts, each with C lists of 20 MB at a time.
#                      It needs curl and the addresses 127.0.0.2 to 127.0.0.9, and has no form with tls-.
#     start            from the start of a new cluster until all members are healthy
#     roll:R           R puts per second at random times, while the members restart one after the other
#     kill, silent     the first put after SIGKILL or SIGSTOP of the leader
#     stop             the longest pause of puts at SIGTERM of the leader
#     idle             processor time without requests
#     kube:N           a kube-apiserver on one new member, until it has created N ConfigMaps
#                    With tls- at its beginning any row has mutual TLS, for example tls-new-random:150.
#   TARGET           the members that get the loads: all, leader or follower (all)
#   ROUNDS           the order of the servers is balanced after two rounds for each server (5)
#   DURATION         of a row with clients (6)
#   RANDOM_DURATION  of a row with random times (12)
#   ROLL_INTERVAL    between the restarts of the row roll; each member must be ready in that time (10)
#   IDLE             of the row idle (8)
#   WARMUP           of each cluster, once (65)
#   WARMUP_LOADS     the loads that share this time (see below)
#   SETTLE           longest wait for members to become idle, before a fault and before the next server (5)
#   REST             before the rows idle and random of each round; etcd removes old logs every 30 s (30)
#   TIMES            leaders lost in each round, for each signal (2)
#   ROUND_TRIP       (20ms)
#   KEYS, VALUE_SIZE of most rows (10000, 256); LARGE_SIZE (307200)
#   BULK_KEYS        (1000000)
#   COMPRESSIBLE     true if the values of blob and bulk compress to half, false if not at all (true)
#   MIX, CAS, GET    options of bench mix (--gets 9 --puts 1), of bench compare-and-put
#                    (--val-size 2048 --watchers 20 --ranges 10), and of bench range (none)
#   KUBE_APISERVER   the program (kube-apiserver)
#   MEMBERS          at most 5 (3). Each server takes 20 ports from PORT on.
#   TABLE_ONLY       1 to measure nothing, and print the results that are in WORK
#
# Each result is a line of WORK/results/figures.tsv as soon as it is measured. A run replaces the results of its own
# ROWS and SERVERS only. If a measurement fails, the others go on, the table says so, and the exit code is 1.
#
# ROUNDS=1 WARMUP=2 DURATION=1 ROWS='mix:8 kill' TIMES=1 tries it in a minute.
set -euo pipefail
export LC_NUMERIC=C
MEMBERS=${MEMBERS:-3}
# shellcheck source=tests/benchmarks/servers.sh
. "$(dirname "$0")/servers.sh"
# shellcheck source=tests/benchmarks/generator.sh
. "$(dirname "$0")/generator.sh"
# shellcheck source=tests/benchmarks/clusters.sh
. "$(dirname "$0")/clusters.sh"
# shellcheck source=tests/benchmarks/loads.sh
. "$(dirname "$0")/loads.sh"
# shellcheck source=tests/benchmarks/floods.sh
. "$(dirname "$0")/floods.sh"
# shellcheck source=tests/benchmarks/restarts.sh
. "$(dirname "$0")/restarts.sh"
# shellcheck source=tests/benchmarks/api-server.sh
. "$(dirname "$0")/api-server.sh"
# shellcheck source=tests/benchmarks/real-loads-table.sh
. "$(dirname "$0")/real-loads-table.sh"
: "${SERVERS:=etcd rocksdb}" "${BASELINE:=}" "${TARGET:=all}" "${ROUNDS:=5}" "${TIMES:=2}" "${ROUND_TRIP:=20ms}"
: "${ROWS:=random:250 cas:8 mix:16 put:100 put:1000 start tls-start tls-new-random:150 tls-new-large:1 tls-new-connect:1}"
: "${WARMUP:=65}" "${WARMUP_LOADS:=put:1000 cas:100 mix:100 put:100 mix:8 put:8 random:1000}"
: "${DURATION:=6}" "${RANDOM_DURATION:=12}" "${ROLL_INTERVAL:=10}" "${IDLE:=8}" "${REST:=30}" "${SETTLE:=5}" "${TABLE_ONLY:=}"
: "${KEYS:=10000}" "${VALUE_SIZE:=256}" "${LARGE_SIZE:=307200}" "${BULK_KEYS:=1000000}" "${COMPRESSIBLE:=true}"
: "${MIX:=--gets 9 --puts 1}" "${CAS:=--val-size 2048 --watchers 20 --ranges 10}" "${GET:=}"

read -rd '' -a servers <<<"${SERVERS//,/ }" || true
read -rd '' -a rows <<<"${ROWS//,/ }" || true
read -rd '' -a warmup_loads <<<"${WARMUP_LOADS//,/ }" || true
load_pattern='(random|mix|cas|put|get|large|blob|bulk|connect):[1-9][0-9]*'
flood_pattern='((pool-)?(put|small|list)|user)flood:[1-9][0-9]*'
proxy='' stage=''

check_settings() {
  local name row
  for name in DURATION RANDOM_DURATION ROLL_INTERVAL IDLE WARMUP SETTLE REST; do
    [[ ${!name} =~ ^([0-9]+(\.[0-9]+)?)s?$ ]] || refuse "$name must be seconds, such as 10 or 0.5, not '${!name}'"
    printf -v "$name" %s "${BASH_REMATCH[1]}"
  done
  for name in ROUNDS TIMES KEYS VALUE_SIZE LARGE_SIZE BULK_KEYS MEMBERS; do
    [[ ${!name} =~ ^[1-9][0-9]*$ ]] || refuse "$name must be a whole number above 0, not '${!name}'"
  done
  ((MEMBERS <= 5)) || refuse "MEMBERS must be at most 5, not $MEMBERS"
  [[ $COMPRESSIBLE =~ ^(true|false)$ ]] || refuse "COMPRESSIBLE must be true or false, not '$COMPRESSIBLE'"
  [ -z "$TLS" ] || refuse "TLS is no setting here: put tls- before a row"
  [[ $TARGET =~ ^(all|leader|follower)$ ]] || refuse "TARGET must be all, leader or follower, not '$TARGET'"
  [[ $MEMBERS -gt 1 || $TARGET != follower ]] || refuse "TARGET=follower needs at least 2 MEMBERS"
  [[ $ROUND_TRIP =~ ^[0-9]+m?s$ ]] || refuse "ROUND_TRIP must be a time such as 20ms, not '$ROUND_TRIP'"
  for row in "${rows[@]}"; do
    [[ ${row#tls-} =~ ^((new-|far-)?$load_pattern|$flood_pattern|(kube|roll):[1-9][0-9]*|start|kill|silent|stop|idle)$ ]] ||
      refuse "ROWS has the unknown row '$row': the top of $0 lists the rows"
    [[ $row != tls-userflood:* ]] || refuse "the row userflood has no form with tls-"
    [[ $MEMBERS -ge 3 || ! $row =~ roll|kill|silent|stop ]] || refuse "the row $row needs at least 3 MEMBERS"
    [[ -n $TABLE_ONLY || $row != *kube:* ]] || command -v "$KUBE_APISERVER" >/dev/null ||
      refuse "the row $row needs $KUBE_APISERVER: set KUBE_APISERVER, or leave the row out of ROWS"
  done
  for row in "${warmup_loads[@]}"; do
    [[ $row =~ ^$load_pattern$ ]] || refuse "WARMUP_LOADS has the unknown load '$row': the top of $0 lists the loads"
  done
  check_servers
}

check_servers() {
  local name named=' '
  ((${#servers[@]} > 0)) || refuse "SERVERS names no server"
  for name in "${servers[@]}"; do
    [[ $name =~ ^[A-Za-z0-9_]+$ ]] || refuse "SERVERS has '$name', but a name has only letters, digits and _"
    [[ $named != *" $name "* ]] || refuse "SERVERS has $name twice"
    named+="$name "
    if [[ (-v OPTIONS_$name || -v QUOTAS_$name) && ! -v SERVER_$name ]]; then printf -v "SERVER_$name" %s "$SERVER_rocksdb"; fi
    [[ -n $TABLE_ONLY || -v SERVER_$name ]] || refuse "set SERVER_$name to the command of the server $name"
  done
  [[ -z $BASELINE || $named == *" $BASELINE "* ]] || refuse "BASELINE must be one of SERVERS, not '$BASELINE'"
}

# In turns, so that no cluster has rested much longer than another when the rounds begin.
warm_up() {
  local server row
  [ "$WARMUP" != 0 ] || return 0
  for row in "${warmup_loads[@]}"; do
    for server in $(running_in_turn 1); do
      use "$server"
      warm "$server" "$row" "$(calculate "$WARMUP / ${#warmup_loads[@]}")"
    done
  done
  for server in $(running_in_turn 1); do use "$server" && settle; done
}

measure_idle() { # server row round
  local before
  before=$(server_cpu)
  sleep "$IDLE"
  if await_cluster "$1"; then
    record "$@" percent "$(calculate "($(server_cpu) - $before) * 100 / $IDLE / $MEMBERS")"
    record "$@" memory "$(largest_member_megabytes)"
  else
    failed "$1" "$2" "round $3: a member does not answer"
  fi
}

# Measures each row on all servers before the next row, so that the figures of a ratio are close in time.
take_turns() { # round row...
  local round=$1 server row
  shift
  for row in "$@"; do
    for server in $(running_in_turn "$round"); do
      use "$server"
      case $row in
        *idle) measure_idle "$server" "$row" "$round" ;;
        userflood:*) measure_share "$server" "$row" "$round" ;;
        *flood:*) measure_flood "$server" "$row" "$round" ;;
        *) measure_load "$server" "$row" "$round" ;;
      esac
      settle "$row"
    done
  done
}

# One cluster of each server lives through all rounds, and is idle while another is measured. The rows without a full
# load come after a rest: servers merge or remove files long after such a load, on the same disk.
warm_rounds() { # row...
  local server round row light=() full=()
  for row in "$@"; do
    if [[ $row =~ idle|random: ]]; then light+=("$row"); else full+=("$row"); fi
  done
  for server in "${servers[@]}"; do start_cluster "$server" "$@" || true; done
  warm_up
  warm_up_floods "$@"
  for round in $(seq "$ROUNDS"); do
    if ((${#light[@]} > 0)); then
      say "round $round, resting for $REST s"
      sleep "$REST"
    fi
    take_turns "$round" "${light[@]}" "${full[@]}"
  done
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
  warm_rounds "$@"
}

# Signals the leader while the other members get puts, and brings it back. Fails if the cluster is not whole.
lose_leader() { # server row number
  local file=$results/$1/$2.$3.json leads group fault figure=firstPutMillis
  say "round $3, $1, $2"
  settle
  leads=$(leader) || return
  group=-${groups[leads]}
  case $(kind "$2") in
    kill) fault="kill -KILL -- $group" ;;
    silent) fault="kill -STOP -- $group" ;;
    stop)
      fault="kill -TERM -- $group; while kill -0 -- $group 2>/dev/null; do sleep 0.1; done"
      figure=longestPauseMillis
      ;;
  esac
  if AT=$(members | grep -vx "$leads") generate "$file" "failover --conns $((MEMBERS - 1)) --key-space $KEYS
    --val-size $VALUE_SIZE --warmup 500ms --after 500ms --give-up 30s" "-- bash -c '$fault'"; then
    record "$@" millis "$(value "$file" "$figure")"
  else
    failed "$1" "$2" "round $3: $(generator_failure "$file")"
  fi
  if [[ $2 == *silent ]]; then
    kill -CONT -- "$group"
  else
    kill_member "$leads" 2>/dev/null || true
    launch_member "$1" "$leads"
  fi
  await_cluster "$1"
}

# The generator's own warm-up for the rows on new members, on a cluster that is not measured.
warm_generator() { # row...
  local row
  [[ $* =~ new-|roll ]] && start_cluster "${servers[0]}" || return 0
  for row in "$@"; do
    if [[ $row == *new-* ]]; then warm "${servers[0]}" "${row/random:*/random:3000}" "$DURATION"; fi
    if [[ $row == *roll:* ]]; then warm "${servers[0]}" random:3000 "$DURATION"; fi
  done
  end_cluster "${servers[0]}"
}

lose_leaders() { # server row round
  local time
  for time in $(seq "$TIMES"); do
    [ -n "${clusters[$1]:-}" ] || start_cluster "$1" "$2" || break
    if ! lose_leader "$1" "$2" "$3.$time"; then
      failed "$1" "$2" "round $3.$time: no leader or a missing member, see $WORK/server-$1-m*.log"
      end_cluster "$1"
    fi
  done
}

# Starts a cluster, measures the loads on it one after the other, and then signals its leader.
measure_new_cluster() { # server round row...
  local server=$1 round=$2 row began=$EPOCHREALTIME
  shift 2
  say "round $round, $server, a new cluster"
  start_cluster "$server" "$@" || return 0
  for row in "$@"; do
    [[ $row == *start ]] || continue
    record "$server" "$row" "$round" seconds "$(calculate "$EPOCHREALTIME - $began")"
    record "$server" "$row" "$round" cpu-seconds "$(server_cpu)"
    record "$server" "$row" "$round" memory "$(largest_member_megabytes)"
  done
  for row in "$@"; do
    if [[ $row == *new-* ]]; then measure_load "$server" "$row" "$round"; fi
  done
  for row in "$@"; do
    if [[ $row == *roll:* ]]; then measure_roll "$server" "$row" "$round"; fi
    if [[ $row =~ kill|silent|stop ]]; then lose_leaders "$server" "$row" "$round"; fi
  done
  end_cluster "$server"
}

# Only one cluster runs at a time, because a start takes all processors.
new_rounds() { # row...
  local round server
  warm_generator "$@"
  for round in $(seq "$ROUNDS"); do
    for server in $(in_turn "$round"); do measure_new_cluster "$server" "$round" "$@"; done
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
      record "$server" "$row" "$round" rate "$(calculate "$made / ($EPOCHREALTIME - $began)")"
      record "$server" "$row" "$round" cpu-seconds "$(calculate "$(server_cpu) - $before")"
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
    for server in $(in_turn "$round"); do measure_kube "$server" "$round" "$@"; done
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
  mapfile -t chosen < <(printf '%s\n' "${rows[@]}" | grep -E "^${TLS:+tls-}($2)")
  ((${#chosen[@]} > 0)) || return 0
  if [ -n "$TLS" ]; then certificates; fi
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
  stop_greedy_generator
}

check_settings
if [ -z "$TABLE_ONLY" ]; then
  forget_results
  say "results go to $results"
  trap end_run EXIT
  if [[ $ROWS == *flood:* ]]; then start_greedy_generator; fi
  start_generator
  for TLS in '' 1; do
    run_stage warm_rounds "$load_pattern|$flood_pattern|idle"
    run_stage far_rows far-
    run_stage new_rounds 'start|new-|roll|kill|silent|stop'
    run_stage kube_rows kube
  done
  for server in "${servers[@]}"; do check_start_cache "$server"; done
  say "done after $SECONDS s"
fi
table
