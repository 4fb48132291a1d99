# The loads and the samples of long-run.sh, which sources this file. Each runs in a loop in the background.
# shellcheck shell=bash
# shellcheck disable=SC2034,SC2153,SC2154  # long-run.sh and servers.sh set and read the variables

# Each line has the second, a figure, what it is a figure of, and its value, with tabs between them.
samples=$results/samples.tsv
# The members that get the next round of each load.
targets=$WORK/targets
loads=(keys lists watches)
loops=()

sample() { # figure subject value [second]
  printf '%s\t%s\t%s\t%s\n' "${4:-$SECONDS}" "$1" "$2" "$3" >>"$samples"
}

sample_member() { # member
  [ -s "$WORK/group-$1" ] || return 0
  local groups=("$(<"$WORK/group-$1")")
  sample memory "m$1" $(($(server_anonymous_memory) >> 20))
  sample disk "m$1" "$(megabytes "$(server_disk "rocksdb/m$1")")"
}

start_sampling() {
  local m
  while sleep $(((ROUND + 1) / 2)); do
    for m in $(members); do sample_member "$m"; done
  done &
  loops+=($!)
}

# The command of bench for a round.
command_of() { # load round
  case $1 in
    keys) echo "mix $keys --gets 1 --puts 1 --arrivals random --rate $((2 * RATE)) --seed $2 --arrivals-seed $2" ;;
    lists)
      # A key has ten digits, so the first seven select 1000 keys.
      printf 'range --all-keys --key-prefix bench/%07d --key-space 1000 --arrivals even --rate 1' $(($2 * 7919 % (KEYS / 1000)))
      ;;
    watches) echo 'watch --watchers 100 --put-rate 10' ;;
  esac
}

sample_latency() { # file subject field-of-the-count field-of-the-latencies
  local figure
  sample count "$2" "$(value "$1" "$3")"
  for figure in p50 p99 max; do sample "$figure" "$2" "$(value "$1" "$figure" "$4")"; done
}

repeat_load() { # load
  local WORK=$WORK/$1 round file AT
  file=$WORK/round.json
  mkdir -p "$WORK"
  trap stop_generator EXIT
  trap exit TERM
  start_generator
  for ((round = 1; ; round++)); do
    AT=$(tee "$WORK/targets" <"$targets")
    if ! generate "$file" "$(command_of "$1" "$round") --conns 6 --warmup 0s --duration ${ROUND}s --give-up 60s"; then
      say "$SECONDS s: $1: $(generator_failure "$file")"
      sample failed "$1" 1
      # A request may fail in a fault, but no answer may be wrong.
      if grep -qE 'key not found|event missed|out of order|malformed' "$file" || ! kill -0 "$generator"; then return 1; fi
      [ -s "$file" ] || { sleep 1 && continue; }
    fi
    case $1 in
      keys)
        sample_latency "$file" updates puts putLatencyMillis
        sample_latency "$file" gets gets getLatencyMillis
        ;;
      lists) sample_latency "$file" lists succeeded latencyMillis ;;
      watches) sample_latency "$file" events events delayMillis ;;
    esac
  done
}

start_loads() {
  local load
  load_all
  for load in "${loads[@]}"; do
    repeat_load "$load" &
    loops+=($!)
  done
}

require_loads() {
  local loop
  for loop in "${loops[@]}"; do kill -0 "$loop" || fail 'a load has ended, see the message before'; done
}

stop_loads() {
  ((${#loops[@]} > 0)) || return 0
  kill "${loops[@]}" 2>/dev/null || true
  wait "${loops[@]}" || true
  loops=()
}

set_targets() { # members on standard input
  cat >"$targets.new"
  mv "$targets.new" "$targets"
}

load_all() { members | set_targets; }

# Waits until no load uses a member. Unlike a client library, the generator does not change to another member by itself.
load_all_but() { # member
  local load
  members | grep -vx "$1" | set_targets
  for load in "${loads[@]}"; do
    until cmp -s "$targets" "$WORK/$load/targets"; do
      require_loads
      sleep 0.2
    done
  done
  # So that the fault comes in the middle of a round.
  sleep $((ROUND / 4))
}
