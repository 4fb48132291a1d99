# The loads of real-loads.sh, which sources this file, and their measurement on the cluster in use.
# shellcheck shell=bash
# shellcheck disable=SC2153,SC2154  # real-loads.sh and servers.sh set the variables

# For each cluster, the options of the keys that it has been filled with.
declare -A filled=()

# A row without its prefixes and its number.
kind() { # row
  local load=${1##*-}
  echo "${load%:*}"
}

# The options of bench for the keys of a row.
keys() { # row
  case $(kind "$1") in
    large) echo "--key-prefix large/ --key-space 20 --val-size $LARGE_SIZE" ;;
    blob) echo "--key-prefix blob/ --key-space 1000000000 --seed $SRANDOM --val-size 102400 --compressible=$COMPRESSIBLE" ;;
    bulk)
      echo "--key-prefix $SRANDOM/ --key-size 20 --key-space 1000000000 --sequential-keys --val-size 1000" \
        "--compressible=$COMPRESSIBLE"
      ;;
    connect) echo "--key-prefix few/ --key-space 20 --val-size $VALUE_SIZE" ;;
    *) echo "--key-space $KEYS --val-size $VALUE_SIZE" ;;
  esac
}

# The command of bench for a row.
load() { # row seconds
  local n=${1#*:} keys conns in_turns
  keys=$(keys "$1")
  # A client of etcd's library has a connection to each member. Here up to 50 callers share one.
  in_turns="--clients $n --round-robin --conns $((MEMBERS * (n < 400 ? 1 + n / 50 : 8)))"
  conns=$((MEMBERS * (n <= 60 ? 2 : (n + 29) / 30)))
  case $(kind "$1") in
    random) echo -n "put $keys --arrivals random --rate $n --conns $MEMBERS" ;;
    mix) echo -n "mix $keys $MIX $in_turns" ;;
    get) echo -n "range $keys $GET $in_turns" ;;
    large) echo -n "mix $keys --gets 1 --puts 1 $in_turns" ;;
    connect) echo -n "range $keys --reconnect $in_turns" ;;
    blob) echo -n "put $keys --clients $n --round-robin --conns $MEMBERS" ;;
    bulk) echo -n "txn $keys --txn-ops 50 --txn-gets 0 --total $(((BULK_KEYS + 49) / 50)) $in_turns" ;;
    cas) echo -n "compare-and-put $CAS $in_turns" ;;
    put) if ((conns > n)); then echo -n "put $keys $in_turns"; else echo -n "put $keys --clients $n --conns $conns"; fi ;;
  esac
  echo " --warmup 0s --duration $(as_duration "$2")"
}

# Puts the keys that a row gets, once for each cluster. A failure is only reported: the row shows whether it matters.
fill_for() { # server row
  local keys total=20 clients=$MEMBERS file=$results/$1/fill.json
  keys=$(keys "$2")
  [[ $2 =~ mix|get|large|connect && ${filled[$1]:-} != *"[$keys]"* ]] || return 0
  if [[ $2 =~ mix|get ]]; then total=$KEYS clients=500; fi
  generate "$file" "put --sequential-keys $keys --total $total --warmup 0s --clients $clients --conns $MEMBERS" ||
    say "filling $1 failed: $(generator_failure "$file")"
  filled[$1]+="[$keys]"
}

measure_load() { # server row round
  local file=$results/$1/$2.$3.json seconds=$DURATION at cpu switches requests latency=latencyMillis
  say "round $3, $1, $2"
  if [[ $2 == *random:* ]]; then seconds=$RANDOM_DURATION; fi
  # This load ends with its last key.
  if [[ $2 == *bulk:* ]]; then seconds=3600; fi
  fill_for "$1" "$2"
  if ! at=$(targets); then
    failed "$1" "$2" "round $3: no member leads"
    return 0
  fi
  switches=$(thread_switches) cpu=$(server_cpu)
  if ! AT=$at generate "$file" "$(load "$2" "$seconds")"; then
    failed "$1" "$2" "round $3: $(generator_failure "$file")"
    return 0
  fi
  cpu=$(calculate "$(server_cpu) - $cpu") switches=$(switches_since "$switches") requests=$(value "$file" succeeded)
  if [[ $2 == *mix:* ]]; then
    latency=putLatencyMillis
    record "$@" get-p50 "$(value "$file" p50 getLatencyMillis)"
  fi
  record "$@" rate "$(value "$file" perSecond)"
  record "$@" p50 "$(value "$file" p50 "$latency")"
  record "$@" p99 "$(value "$file" p99 "$latency")"
  record "$@" cpu "$(calculate "$cpu * 1000 / $requests")"
  record "$@" switches "$(calculate "$switches / $requests")"
  record "$@" memory "$(largest_member_megabytes)"
}

# A load that is not measured. A failure is only reported: the rows show whether it lasts.
warm() { # server row seconds
  local file=$results/$1/warm-up.json
  say "warming up, $1, $2"
  fill_for "$1" "$2"
  generate "$file" "$(load "$2" "$3")" || say "warming $1 up with $2 failed: $(generator_failure "$file")"
}
