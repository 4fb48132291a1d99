# The part frozen of replicas.sh, which sources this file. Its clusters are named without and with.
# shellcheck shell=bash
# shellcheck disable=SC2153,SC2154  # replicas.sh and servers.sh set the variables

SAMPLE_SECONDS=10
REVISION=etcd_debugging_mvcc_current_revision
# For each cluster: the shell that loads it, and its leader and term before the replica is frozen.
declare -A loaders=() leaders=() terms=()

# Loads the cluster in use through all phases, in a shell and with a generator of its own. The file of a phase exists
# from the beginning of that phase.
load_phases() { # cluster
  local phase
  WORK=$WORK/load-$1
  mkdir -p "$WORK"
  trap stop_generator EXIT
  trap 'exit 1' TERM
  start_generator
  for phase in BEFORE FROZEN AFTER; do
    generate "$results/$1-$phase.json" "put --arrivals random --rate $FROZEN_RATE --key-space $KEYS --conns $MEMBERS
      --val-size $FROZEN_SIZE --warmup 0s --duration $(as_duration "${!phase}") --give-up 60s" || true
  done
}

stop_loads() {
  local name
  for name in "${!loaders[@]}"; do
    kill "${loaders[$name]}" 2>/dev/null || true
    wait "${loaders[$name]}" || true
  done
  loaders=()
}

have_begun() { # phase
  local name
  for name in without with; do
    if [ ! -f "$results/$name-$1.json" ] && kill -0 "${loaders[$name]}" 2>/dev/null; then return 1; fi
  done
}

# The index of the first entry in a member's log. The name of each segment has its first index.
first_log_index() { # cluster member
  { find "$WORK/data-$1/m$2/log" -name 'log_*' 2>/dev/null || true; } |
    sed -E 's/.*log_(inprogress_)?([0-9]+).*/\2/' | sort -n | sed -n 1p
}

sample_voters() { # number
  local name m role
  for name in without with; do
    use "$name"
    for m in $(members); do
      role=followers
      if [ "$m" = "${leaders[$name]}" ]; then role=leader; fi
      record "$name" "$role" "$1.$m" memory "$(megabytes "$(server_memory "$m")")"
      record "$name" "$role" "$1.$m" log "$(megabytes "$(server_disk "$name/m$m/log")")"
      record "$name" "$role" "$1.$m" directory "$(megabytes "$(server_disk "$name/m$m")")"
    done
  done
  record with leader "$1" first-index "$(first_log_index with "${leaders[with]}")"
}

freeze_replica() {
  local index revision began samples=0 next=0
  use with
  index=$(metric "$first_replica" etcd_server_proposals_applied_total) revision=$(metric "$first_replica" "$REVISION")
  kill -STOP -- "-${groups[first_replica]}"
  began=$EPOCHREALTIME
  say "$SECONDS s: the replica is frozen"
  until have_begun AFTER && [[ $(calculate "($EPOCHREALTIME - $began >= $FROZEN)") == 1.* ]]; do
    if ((SECONDS >= next)); then
      next=$((SECONDS + SAMPLE_SECONDS))
      sample_voters $((samples += 1))
    fi
    sleep 0.5
  done
  sample_voters $((samples + 1))
  record with replica 1 behind $(($(metric "${leaders[with]}" "$REVISION") - revision))
  record with replica 1 frozen "$(calculate "$EPOCHREALTIME - $began")"
  record with replica 1 purges "$(values with leader first-index | sort -u | awk -v from="$index" '$1 > from + 1' | wc -l)"
}

# The replica must also have the missed revisions, because at first it may not know that it is behind.
thaw_replica() {
  local revision began end=$((SECONDS + START_SECONDS_MAX))
  use with
  revision=$(metric "${leaders[with]}" "$REVISION")
  began=$EPOCHREALTIME
  kill -CONT -- "-${groups[first_replica]}"
  until [[ $(http_get "$first_replica" /readyz | head -n 1) == *" 200 "* ]] &&
    (($(metric "$first_replica" "$REVISION") >= revision)); do
    if ((SECONDS >= end)) || ! alive "$first_replica"; then
      fail "the replica has not caught up, see $WORK/server-with-m$first_replica.log"
      return
    fi
    sleep 0.1
  done
  record with replica 1 ready "$(calculate "$EPOCHREALTIME - $began")"
  record with replica 1 snapshots "$(grep -c 'snapshot received' "$WORK/server-with-m$first_replica.log" || true)"
}

# A hash depends on the last compaction, which the members may apply between two of the questions.
compare_hashes() {
  local m hashes='' end=$((SECONDS + START_SECONDS_MAX))
  use with
  while ((SECONDS < end)) && alive "$first_replica"; do
    hashes=$(for m in "${!groups[@]}"; do
      post maintenance/hashkv '{}' "$m" | grep -o '"hash":[0-9]*' || echo "none from m$m"
    done | sort -u)
    if [[ $hashes =~ ^\"hash\":([0-9]+)$ ]]; then
      record with replica 1 hash "${BASH_REMATCH[1]}"
      return
    fi
    sleep 0.5
  done
  fail "the replica and the voters have no equal hashkv: ${hashes:-the replica has ended}"
}

record_loads() { # cluster
  local phase file figure
  use "$1"
  record "$1" FROZEN 1 elections $(($(term "${leaders[$1]}") - terms[$1]))
  for phase in FROZEN AFTER; do
    file=$results/$1-$phase.json
    if ! grep -qs '"succeeded"' "$file"; then
      fail "the load of the cluster $1 a replica has no result, see $WORK/load-$1/generator.log"
      continue
    fi
    for figure in p50 p99 max; do record "$1" "$phase" 1 "$figure" "$(value "$file" "$figure" latencyMillis)"; done
    record "$1" "$phase" 1 succeeded "$(value "$file" succeeded)"
    record "$1" "$phase" 1 failed $(($(value "$file" failed) + $(value "$file" outstanding)))
  done
}

measure_frozen() {
  local name
  export ETCD_AUTO_COMPACTION_MODE=periodic ETCD_AUTO_COMPACTION_RETENTION=${RETENTION}s
  rm -f "$results"/with{,out}-*.json
  start_voters without with
  launch_replica with "$first_replica"
  await_member with "$first_replica"
  say "$SECONDS s: the loads begin"
  for name in without with; do
    use "$name"
    leaders[$name]=$(leader)
    terms[$name]=$(term "${leaders[$name]}")
    load_phases "$name" &
    loaders[$name]=$!
  done
  until have_begun FROZEN; do sleep 0.1; done
  freeze_replica
  thaw_replica
  wait "${loaders[@]}" || true
  loaders=()
  compare_hashes
  for name in without with; do record_loads "$name"; done
}

# With the word highest, the line has the highest of the values instead of their median.
frozen_line() { # label row figure digits [highest]
  local name cells=() share=''
  for name in without with; do
    if [ $# = 5 ]; then
      cells+=("$(values "$name" "$2" "$3" | sort -g | tail -n 1)")
    else
      cells+=("$(median_of "$4" "$name" "$2" "$3")")
    fi
  done
  if [[ ${cells[0]} =~ [1-9] && -n ${cells[1]} ]]; then share=$(calculate "${cells[1]} / ${cells[0]}"); fi
  echo "| $1 | ${cells[0]} | ${cells[1]} | $(ratio "$share") |"
}

replica_line() { # label figure digits
  echo "| $1 | $(median_of "$3" with replica "$2") |"
}

print_frozen() {
  local role figure
  echo "$(machine). Two clusters of $MEMBERS voters run at the same time, and compact every $RETENTION s."
  echo "Each gets $FROZEN_RATE puts per s at random times, of $KEYS keys with values of $FROZEN_SIZE bytes."
  echo "Memory and disk are sampled every $SAMPLE_SECONDS s while the replica is frozen."
  echo
  ratio_heads figure 'without a replica' 'with a frozen replica'
  frozen_line 'acknowledged puts' FROZEN succeeded 0
  frozen_line 'failed puts' FROZEN failed 0
  frozen_line 'p50 of a put, ms' FROZEN p50 2
  frozen_line 'p99 of a put, ms' FROZEN p99 1
  frozen_line 'longest put, ms' FROZEN max 0
  for role in leader followers; do
    [[ $role == leader || $MEMBERS -gt 1 ]] || continue
    for figure in 'resident memory' log 'data directory'; do
      frozen_line "$role: $figure, median MB" "$role" "${figure#* }" 0
      frozen_line "$role: $figure, highest MB" "$role" "${figure#* }" 0 highest
    done
  done
  frozen_line "p99 of a put in the $AFTER s after SIGCONT, ms" AFTER p99 1
  frozen_line 'failed puts in that time' AFTER failed 0
  frozen_line 'elections under the load' FROZEN elections 0
  printf '\n| the replica | |\n|---|--:|\n'
  replica_line 'time for which it was frozen, s' frozen 0
  replica_line 'revisions that it missed' behind 0
  replica_line "purges of the leader's log past its last entry, at least" purges 0
  replica_line 'from SIGCONT until it is ready and has these revisions, s' ready 1
  replica_line 'snapshots that it fetched' snapshots 0
  replica_line 'hashkv of the replica and of every voter' hash 0
  echo
}
