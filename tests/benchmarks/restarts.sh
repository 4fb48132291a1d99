# The row of real-loads.sh that restarts all members under a light load. The restarts have a fixed interval, so that the
# p99 of each server is that of the same number of puts.
# shellcheck shell=bash
# shellcheck disable=SC2153,SC2154  # real-loads.sh and servers.sh set the variables

restart_member() { # server row round member
  local began
  kill -TERM -- "-${groups[$4]}"
  while alive "$4"; do sleep 0.05; done
  began=$EPOCHREALTIME
  launch_member "$1" "$4"
  # Any answer counts, because etcd 3.4 does not have this path.
  until [ -n "$(http_get "$4" /livez)" ]; do
    alive "$4" && ((EPOCHSECONDS - ${began%.*} < START_SECONDS_MAX)) || return
    sleep 0.05
  done
  record "$1" "$2" "$3.$4" cpu-seconds "$(server_cpu "$4")"
  (await_member "$1" "$4") || return
  record "$1" "$2" "$3.$4" seconds "$(calculate "$EPOCHREALTIME - $began")"
}

measure_roll() { # server row round
  local file=$results/$1/$2.$3.json m puts began left reason=''
  say "round $3, $1, $2"
  warm "$1" random:500 "$DURATION"
  settle
  # Puts may fail, and are counted.
  { generate "$file" "$(load "random:${2#*:}" "$(calculate "$MEMBERS * $ROLL_INTERVAL + 1")") --skip-lost" || true; } &
  puts=$!
  sleep 1
  began=$EPOCHREALTIME
  for m in $(members); do
    restart_member "$@" "$m" || reason="member $m does not start"
    left=$(calculate "$began + $m * $ROLL_INTERVAL - $EPOCHREALTIME")
    if [[ $left == -* ]]; then reason=${reason:-"member $m needs more than ROLL_INTERVAL"}; else sleep "$left"; fi
  done
  wait "$puts"
  grep -q '"succeeded"' "$file" || reason=$(generator_failure "$file")
  if [ -n "$reason" ]; then
    failed "$1" "$2" "round $3: $reason"
  else
    record "$@" p99 "$(value "$file" p99 latencyMillis)"
    record "$@" failed $(($(value "$file" failed) + $(value "$file" outstanding)))
  fi
}
