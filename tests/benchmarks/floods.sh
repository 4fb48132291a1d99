# The rows of real-loads.sh that measure a quiet client beside a greedy one. The greedy client has a load generator of
# its own, so that it can delay the quiet one only in the server. It takes the file descriptors 6 and 7.
# shellcheck shell=bash
# shellcheck disable=SC2153,SC2154  # real-loads.sh and servers.sh set the variables

greedy_generator=''
listed_keys='--key-prefix listed/ --key-space 20000 --val-size 1000'

# To be called before start_generator.
start_greedy_generator() {
  mkdir -p "$WORK/greedy"
  # It holds all lists that are on their way.
  WORK=$WORK/greedy METASTORE_JAVA_OPTS="${METASTORE_JAVA_OPTS-} -Xmx4g" start_generator
  exec 6>&4 7<&5
  greedy_generator=$generator
}

stop_greedy_generator() {
  WORK=$WORK/greedy generator=$greedy_generator stop_generator
}

# Runs the greedy client of a row, on the first member of AT.
flood() { # json-file row seconds
  local load clients=${2#*:} conns=1
  [[ $2 != *pool-* ]] || conns=$((clients < 100 ? clients : 100))
  case $(kind "$2") in
    putflood) load='put --key-prefix flood/ --val-size 102400' ;;
    smallflood) load="mix $(keys mix:1) --gets 1 --puts 1" ;;
    listflood) load="range --all-keys $listed_keys" ;;
  esac
  WORK=$WORK/greedy AT=${AT%%[!0-9]*} generate "$1" \
    "$load --clients $clients --conns $conns --give-up 60s --warmup 0s --duration $(as_duration "$3")" 4>&6 5<&7
}

fill_for_flood() { # server row
  fill_for "$1" mix:1
  [[ $2 == *listflood:* && ${filled[$1]:-} != *"[$listed_keys]"* ]] || return 0
  generate "$results/$1/fill.json" "put --sequential-keys $listed_keys --total 20000 --warmup 0s --clients 500 --conns $MEMBERS" ||
    say "filling $1 failed: $(generator_failure "$results/$1/fill.json")"
  filled[$1]+="[$listed_keys]"
}

# The loads of WARMUP_LOADS leave the greedy generator cold. A failure is only reported.
warm_up_floods() { # row...
  local row server
  [ "$WARMUP" != 0 ] || return 0
  for row in "$@"; do
    [[ $row == *smallflood:* ]] || continue
    for server in $(running_in_turn 1); do
      use "$server"
      fill_for_flood "$server" "$row"
      AT=$(targets) flood "$results/$server/warm-up.json" "$row" "$DURATION" || say "warming $server up with $row failed"
    done
  done
}

# Adds two users who may read the listed keys, or finds them there, and turns authentication on.
share_cluster() {
  local user
  for user in root team neighbour; do
    post auth/user/add "{\"name\":\"$user\",\"password\":\"$user\"}" >/dev/null || continue
    post auth/role/add "{\"name\":\"$user\"}" >/dev/null
    # From listed/ to listed0, in Base64.
    post auth/role/grant "{\"name\":\"$user\",\"perm\":{\"key\":\"bGlzdGVkLw==\",\"range_end\":\"bGlzdGVkMA==\"}}" >/dev/null
    post auth/user/grant "{\"user\":\"$user\",\"role\":\"$user\"}" >/dev/null
  done
  post auth/enable '{}' >/dev/null
}

unshare_cluster() {
  local token
  token=$(post auth/authenticate '{"name":"root","password":"root"}' | sed -n 's/.*"token":"\([^"]*\)".*/\1/p')
  curl -sf --noproxy '*' --max-time 120 -H "Authorization: $token" -d '{}' "$(endpoints 1)/v3/auth/disable" >/dev/null
}

# A team on one host and a neighbour on eight hosts list the same keys at the first member. Both keep it busy.
measure_share() { # server row round
  local file=$results/$1/$2.$3.json greedy_file=$results/$1/$2.$3.greedy.json greedy reason='' team
  local load="range --all-keys $listed_keys --clients ${2#*:} --conns 8 --give-up 60s --warmup 1s"
  say "round $3, $1, $2"
  fill_for_flood "$1" listflood:1
  share_cluster || reason='authentication is not on'
  load+=" --duration $(as_duration "$DURATION")"
  WORK=$WORK/greedy AT=1 generate "$greedy_file" \
    "$load --user neighbour:neighbour --source-addresses $(joined 127.0.0.{2..9})" 4>&6 5<&7 &
  greedy=$!
  AT=1 generate "$file" "$load --user team:team" || reason=$(generator_failure "$file")
  wait "$greedy" || reason="the neighbour: $(WORK=$WORK/greedy generator_failure "$greedy_file")"
  unshare_cluster || reason='authentication stays on'
  if [ -n "$reason" ]; then
    failed "$1" "$2" "round $3: $reason"
  else
    team=$(value "$file" perSecond)
    record "$@" percent "$(calculate "100 * $team / ($team + $(value "$greedy_file" perSecond))")"
  fi
}

# The quiet client uses the member after that of the greedy one.
measure_flood() { # server row round
  local file=$results/$1/$2.$3.json greedy_file=$results/$1/$2.$3.greedy.json at greedy reason=''
  say "round $3, $1, $2"
  fill_for_flood "$1" "$2"
  if ! at=$(targets); then
    failed "$1" "$2" "round $3: no member leads"
    return 0
  fi
  AT=$at flood "$greedy_file" "$2" "$(calculate "$DURATION + 1.2")" &
  greedy=$!
  AT=$((${at%%[!0-9]*} % MEMBERS + 1)) generate "$file" \
    "put --key-prefix quiet/ --arrivals random --rate 50 --conns 1 --warmup 1s --duration $(as_duration "$DURATION")" ||
    reason=$(generator_failure "$file")
  wait "$greedy" || reason="the greedy client: $(WORK=$WORK/greedy generator_failure "$greedy_file")"
  if [ -n "$reason" ]; then
    failed "$1" "$2" "round $3: $reason"
  else
    record "$@" p99 "$(value "$file" p99 latencyMillis)"
    record "$@" rate "$(value "$greedy_file" perSecond)"
  fi
}
