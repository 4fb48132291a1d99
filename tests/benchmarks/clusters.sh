# The clusters of the scripts that source this file: one for each server, all at the same time.
# shellcheck shell=bash
# shellcheck disable=SC2154  # real-loads.sh and servers.sh set the variables

first_port=$PORT
# The history of all rounds exceeds the default quota.
export ETCD_QUOTA_BACKEND_BYTES=${ETCD_QUOTA_BACKEND_BYTES:-8000000000}
# The process groups of each running cluster.
declare -A clusters=()

# The servers in the order of a round. A server's background work can slow down the next one, so the rounds form a
# balanced Latin square (Williams design): each server has each place, and follows each other server, equally often.
in_turn() { # round
  local count=${#servers[@]} order=() place offset
  for ((place = 0; place < count; place++)); do
    offset=$((place % 2 ? (place + 1) / 2 : -place / 2))
    if ((count % 2 == 1 && $1 % 2 == 0)); then offset=$((-offset)); fi
    order+=("${servers[($1 - 1 + offset + count) % count]}")
  done
  echo "${order[@]}"
}

# The same without those that have no cluster.
running_in_turn() { # round
  local server
  for server in $(in_turn "$1"); do
    if [ -n "${clusters[$server]:-}" ]; then echo "$server"; fi
  done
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
  unset "clusters[$1]" "filled[$1]"
  rm -rf "$WORK/data-$1"
}

# Sets the quotas of QUOTAS_<server>, with limits that no load reaches. The keys of bench end with ten digits.
set_quotas() { # server
  local count=QUOTAS_$1 i
  [ -n "${!count:-}" ] || return 0
  for ((i = 0; i < ${!count}; i++)); do
    printf 'url = "%s/quotas/bench/%09d?bytes=1024GiB&keys=1000000"\n' "$(endpoints 1)" "$i"
  done | curl -sSf --fail-early --noproxy '*' -X POST --config - >/dev/null
}

# Starts an empty cluster. If that fails, so do the given rows.
start_cluster() { # server row...
  local server=$1 m row
  shift
  end_cluster "$server"
  for m in $(members); do launch_member "$server" "$m"; done
  await_cluster "$server" && set_quotas "$server" && return
  for row in "$@"; do failed "$server" "$row" "no start, see $WORK/server-$server-m*.log"; done
  end_cluster "$server"
  return 1
}

# Waits until the members use less than a fifth of a processor: they merge files and compile after a load.
settle() { # [row that has just run]
  local before i ignored_looks=0
  # A member with a key index leaves it alone during many writes, and resumes it up to a second after their end.
  if [[ ${1:-} =~ (put|bulk|flood): ]]; then ignored_looks=4; fi
  for ((i = 0; i < $(rounded "$(calculate "$SETTLE * 4")"); i++)); do
    before=$(server_cpu)
    sleep 0.25
    if [[ $i -ge $ignored_looks && $(calculate "($(server_cpu) - $before < 0.05)") == 1.* ]]; then break; fi
  done
}

largest_member_megabytes() {
  local m
  megabytes "$(for m in $(members); do server_memory "$m" && echo; done | sort -g | tail -n 1)"
}

# The members that get the loads.
targets() {
  local leads
  if [ "$TARGET" = all ]; then
    members
  elif leads=$(leader); then
    if [ "$TARGET" = leader ]; then echo "$leads"; else echo $((leads % MEMBERS + 1)); fi
  else
    return 1
  fi
}

# Says so if a server has run without a start cache, which changes its figures.
check_start_cache() { # server
  local command=SERVER_$1 home
  home=${!command%%/bin/metastore*}
  if { [ -d "$home/lib" ] && [ ! -f "$home/cache/start.aot" ]; } ||
    grep -qs 'start cache does not fit' "$WORK/server-$1"-m*.log; then
    say "WARNING: $1 has run without a start cache. Run bin/make-start-cache of its distribution, and check its options."
  fi
}
