# The measurements of the part costs of replicas.sh, which sources this file. A figure's server is the number of
# replicas. Its round is 1 while replicas are added, and 2 while they are removed.
# shellcheck shell=bash
# shellcheck disable=SC2153,SC2154  # replicas.sh and servers.sh set the variables

# With several keys, a put has fewer events. So the puts can be frequent enough to stand out from the idle time.
WATCHED_KEYS=10
# Only the first replica's own time counts. The second compilers of the others would take both CPUs for minutes.
LITTLE_COMPILING='-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:-AOTReplayTraining'

replicas=0 leads='' leader_term='' leader_idle=0 reader_idle=0

cost_rows() {
  echo idle "${put_rates[@]/#/put:}" "${get_rates[@]/#/get:}" "${watches[@]/#/watch:}" "spread:${get_rates[1]}"
}

# The member that serves gets and watches.
reader() {
  if ((replicas > 0)); then echo "$first_replica"; else echo "$leads"; fi
}

# The members that get the load of a row.
members_for() { # row
  case $1 in
    put:*) echo "$leads" ;;
    spread:*) if ((replicas > 0)); then seq "$first_replica" $((MEMBERS + replicas)); else members; fi ;;
    *) reader ;;
  esac
}

# The command of bench for a row. With clients, these take the place of the row's rate.
cost_load() { # row seconds [clients]
  local n=${1#*:} pace
  # At equal intervals, so that no requests share an append or a read index at a low rate.
  pace="--arrivals even --rate $n"
  if [ $# = 3 ]; then pace="--clients $3 --round-robin"; fi
  pace+=" --key-space $KEYS --conns $(members_for "$1" | wc -l)"
  case $1 in
    put:*) echo -n "put $pace" ;;
    get:* | spread:*) echo -n "range $pace" ;;
    watch:*)
      echo -n "watch --watchers $n --watched-keys $WATCHED_KEYS --streams $((n < 100 ? n : 100)) --conns 4" \
        "--writers 4 --put-rate $WATCH_RATE --hold 200ms"
      ;;
  esac
  echo " --val-size $VALUE_SIZE --warmup 0s --duration $(as_duration "$2") --give-up 30s"
}

# The time, and a line for each thread of the members: its id, its process, its kind, and its CPU time in nanoseconds.
thread_times() {
  local process
  echo "$EPOCHREALTIME"
  for process in "${groups[@]}"; do grep -sH '' /proc/"$process"/task/*/{comm,schedstat} || true; done |
    awk -F '[/: ]' '$6 == "comm" { kind[$5] = /CompilerThre/ ? "compiler" : "other"; next }
      $5 in kind { print $5, $3, kind[$5], $7 }'
}

# From two outputs of thread_times: the seconds between them, and the CPU seconds of the leader and of the reader
# without their compilers, of the leader's compilers, and of all members.
times_between() { # before after
  awk -v leader="${groups[leads]}" -v reader="${groups[$(reader)]}" '
    FNR == 1 { seconds = $1 - seconds; next }
    NR == FNR { before[$1] = $4; next }
    { used = ($4 - before[$1]) / 1e9; of[$2, $3] += used; all += used }
    END {
      printf "%f %f %f %f %f\n", seconds, of[leader, "other"], of[reader, "other"], of[leader, "compiler"], all
    }' <(echo "$1") <(echo "$2")
}

# The number of times that the members of a row with gets have asked for a read index.
read_indexes() { # row
  local m sum=0
  if [[ $1 =~ ^(get|spread): ]]; then
    for m in $(members_for "$1"); do sum=$((sum + $(metric "$m" metastore_read_barrier_readers_count))); done
  fi
  echo "$sum"
}

find_leader() {
  await_cluster costs
  leads=$(leader)
  leader_term=$(term "$leads")
}

# Runs the load of a row, and sets the caller's variable before to the thread_times at its beginning.
run_cost_load() { # row json-file
  local created load
  case $1 in
    idle) before=$(thread_times) && sleep "$DURATION" ;;
    watch:*)
      # The creation of the watches is no cost of an event.
      created=$(grep -c 'watches are there' "$WORK/generator.log")
      AT=$(members_for "$1") generate "$2" "$(cost_load "$1" "$DURATION")" &
      load=$!
      while kill -0 "$load" 2>/dev/null && (($(grep -c 'watches are there' "$WORK/generator.log") == created)); do
        sleep 0.05
      done
      before=$(thread_times)
      wait "$load"
      ;;
    *)
      load=$(cost_load "$1" "$DURATION") before=$(thread_times)
      AT=$(members_for "$1") generate "$2" "$load"
      ;;
  esac
}

record_costs() { # row round json-file read-indexes times
  local at=("$replicas" "$1" "$2") seconds of_leader of_reader compilers all requests
  read -r seconds of_leader of_reader compilers all <<<"$5"
  record "${at[@]}" cpus "$(calculate "$all / $seconds")"
  record "${at[@]}" compilers "$(calculate "$compilers / $seconds")"
  if [ "$1" = idle ]; then
    leader_idle=$(calculate "$of_leader / $seconds") reader_idle=$(calculate "$of_reader / $seconds")
    record "${at[@]}" leader "$(calculate "$leader_idle * 1e6")"
    record "${at[@]}" reader "$(calculate "$reader_idle * 1e6")"
    return
  fi
  of_leader="($of_leader - $leader_idle * $seconds) * 1e6" of_reader="($of_reader - $reader_idle * $seconds) * 1e6"
  if [[ $1 == watch:* ]]; then
    requests=$(value "$3" events)
    record "${at[@]}" rate "$(value "$3" eventsPerSecond)"
    record "${at[@]}" leader-per-put "$(calculate "$of_leader / $(value "$3" puts)")"
  else
    requests=$(value "$3" succeeded)
    record "${at[@]}" rate "$(value "$3" perSecond)"
  fi
  record "${at[@]}" leader "$(calculate "$of_leader / $requests")"
  record "${at[@]}" reader "$(calculate "$of_reader / $requests")"
  if (($4 > 0)); then
    record "${at[@]}" leader-per-index "$(calculate "$of_leader / $4")"
    record "${at[@]}" gets-per-index "$(calculate "$requests / $4")"
  fi
}

# A measurement counts if the leader has stayed, every request was answered, and every event has arrived.
measure_cost() { # row round
  local file=$results/$replicas-$1.$2.json before after indexes problem attempt
  for attempt in 1 2 3; do
    problem='' indexes=$(read_indexes "$1")
    run_cost_load "$1" "$file" || problem=$(generator_failure "$file")
    after=$(thread_times)
    if [ "$(term "$leads")" != "$leader_term" ]; then problem='the leader has changed'; fi
    if [ -z "$problem" ]; then
      record_costs "$1" "$2" "$file" $(($(read_indexes "$1") - indexes)) "$(times_between "$before" "$after")"
      return
    fi
    remark "$replicas replicas, $1, round $2: attempt $attempt does not count: $problem"
    find_leader
  done
  fail "$replicas replicas, $1, round $2 has no figures"
}

# Few clients, because the code for a batch is compiled only after many batches.
warm_costs() { # seconds
  local row file=$results/warm-up.json
  [[ $1 =~ [1-9] ]] || return 0
  say "$SECONDS s: warming up with $replicas replicas"
  for row in put:any spread:any put:any get:any "watch:${watches[1]}" put:any; do
    AT=$(members_for "$row") generate "$file" "$(cost_load "$row" "$1 / 6" 4)" ||
      say "warming up with $row failed: $(generator_failure "$file")"
  done
  settle
}

set_replicas() { # count
  local m options
  for ((m = MEMBERS + replicas + 1; m <= MEMBERS + $1; m++)); do
    options=$LITTLE_COMPILING
    if ((m == first_replica)); then options=''; fi
    OPTIONS_costs=$options launch_replica costs "$m"
  done
  for ((m = MEMBERS + replicas; m > MEMBERS + $1; m--)); do
    end_last_member costs
    remove_member "$m" || fail "the replica m$m was not removed"
  done
  for m in "${!groups[@]}"; do await_member costs "$m"; done
  if (($1 < replicas)); then settle; fi
  replicas=$1
}

measure_round() { # round
  local row
  say "$SECONDS s: round $1 with $replicas replicas"
  find_leader
  for row in $(cost_rows); do measure_cost "$row" "$1"; done
}

# The numbers of replicas rise and then fall, so that the leader is equally warm for each of them on average.
measure_costs() {
  local i warmup=$WARMUP
  start_generator
  start_voters costs
  generate "$results/fill.json" "put --sequential-keys --key-space $KEYS --total $KEYS --val-size $VALUE_SIZE
    --clients 50 --conns $MEMBERS --warmup 0s --give-up 60s" || fail "filling: $(generator_failure "$results/fill.json")"
  for i in "${!counts[@]}"; do
    set_replicas "${counts[i]}"
    find_leader
    warm_costs "$warmup"
    warmup=$(calculate "$warmup / 2")
    measure_round 1
  done
  for ((i = ${#counts[@]} - 1; i >= 0; i--)); do
    set_replicas "${counts[i]}"
    measure_round 2
  done
}
