# The table of real-loads.sh, which sources this file. It is made from the files
# WORK/results/SERVER/ROW.FIGURE, which have a number for each round.
# shellcheck shell=bash
# shellcheck disable=SC2154  # real-loads.sh and servers.sh set the variables

# The median of a figure; nothing if it was never measured.
figure() { # server row figure
  if [ -s "$results/$1/$2.$3" ]; then median <"$results/$1/$2.$3"; fi
}

# A cell for each server, and the ratio of the last to the first.
cells() { # row figure digits
  local server number first last
  for server in "${servers[@]}"; do
    number=$(figure "$server" "$1" "$2")
    if [ -n "$number" ]; then printf " %.$3f" "$number"; else printf ' none'; fi
    if [ -e "$results/$server/$1.failed" ]; then printf ' (failed)'; fi
    printf ' |'
  done
  first=$(figure "${servers[0]}" "$1" "$2")
  last=$(figure "${servers[-1]}" "$1" "$2")
  awk -v first="$first" -v last="$last" \
    'BEGIN { if (first + 0 > 0 && last != "") printf " %.2f |", last / first; else printf " |" }'
}

line() { # label row figure digits [cpu]
  local server number cpu=''
  if [ $# = 5 ]; then
    for server in "${servers[@]}"; do
      number=$(figure "$server" "$2" cpu)
      cpu+="${cpu:+ / }$(if [ -n "$number" ]; then rounded "$number" 3; else echo none; fi)"
    done
  fi
  echo "| $1 |$(cells "$2" "$3" "$4") ${cpu:+$cpu }|"
}

lines() { # row
  local kind=${1#far-} n=${1#*:} far=''
  if [[ $1 == far-* ]]; then far="${ROUND_TRIP/%ms/ ms} between members, "; fi
  case ${kind%:*} in
    start)
      line "$n puts/s at random times, the first $START_DURATION s after a start: p50, ms" "$1" p50 2 cpu
      line "the same: p99, ms" "$1" p99 1
      line "the same: resident memory, MB" "$1" memory 0
      line "the same: from the start until all members are healthy, s" "$1" ready 1
      ;;
    random)
      line "$far$n puts/s at random times: p50, ms" "$1" p50 2 cpu
      line "the same: p99, ms" "$1" p99 1
      ;;
    mix)
      line "$far$n clients mix gets and puts: requests per s" "$1" rate 0 cpu
      line "the same: p50 of the put, ms" "$1" p50 2
      line "the same: p50 of the get, ms" "$1" get-p50 2
      ;;
    cas) line "$far$n clients compare and put, with watches: per s" "$1" rate 0 cpu ;;
    put) line "$far$n clients only put: per s" "$1" rate 0 cpu ;;
    large) line "puts and gets of $((LARGE_SIZE / 1024)) KiB, $n at a time: per s" "$1" rate 0 cpu ;;
    connect) line "connect, get and close, $n at a time: per s" "$1" rate 0 cpu ;;
    kube)
      line "kube-apiserver on one new member, $n ConfigMaps of 4 KiB by 8 clients: per s" "$1" rate 0
      line "the same: the store's CPU time, s" "$1" seconds 1
      ;;
    kill) line "first put after \`kill -9\` of the leader, ms" "$1" millis 0 ;;
    silent) line "first put after the leader falls silent, ms" "$1" millis 0 ;;
    stop) line "longest pause at an orderly stop of the leader, ms" "$1" millis 0 ;;
    idle) line "an idle member, % of a CPU" "$1" percent 2 ;;
  esac
}

# Prints the table and the failures. Fails if there are any.
table() {
  local row server status=0
  echo "$(machine). Members: $MEMBERS${TLS:+, with mutual TLS}. Rounds: $ROUNDS. Mix: \`$MIX\`. Compare and put: \`$CAS\`."
  echo
  echo "| load |$(printf ' %s |' "${servers[@]}") ratio | CPU ms per request |"
  echo "|---|$(printf -- '--:|%.0s' "${servers[@]}")--:|--:|"
  for row in "${rows[@]}"; do lines "$row"; done
  if [ -n "$(rows_like 'random|mix|cas|put')" ]; then line "resident memory after the loads, MB" loaded memory 0; fi
  for row in "${rows[@]}"; do
    for server in "${servers[@]}"; do
      [ -e "$results/$server/$row.failed" ] || continue
      [ $status = 1 ] || printf '\nFailed, and not in the medians:\n\n'
      sed "s/^/- $row, /" "$results/$server/$row.failed"
      status=1
    done
  done
  return $status
}
