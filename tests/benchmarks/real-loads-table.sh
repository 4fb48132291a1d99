# The results and the table of real-loads.sh, which sources this file. Both files have a line of headings, and tabs
# between their columns. Their lines are in the order of the measurements.
# shellcheck shell=bash
# shellcheck disable=SC2154  # real-loads.sh and servers.sh set the variables

failures=$results/failures.tsv

failed() { # server row reason
  say "FAILED: $1, $2: $3"
  printf '%s\t%s\t%s\n' "$@" >>"$failures"
}

# Removes what earlier runs have measured for the servers and rows of this one.
forget_results() {
  local file server
  [ -s "$figures" ] || record server row round figure value
  [ -s "$failures" ] || printf 'server\trow\treason\n' >"$failures"
  for file in "$figures" "$failures"; do
    awk -F '\t' -v servers=" ${servers[*]} " -v rows=" ${rows[*]} " \
      '!(index(servers, " " $1 " ") && index(rows, " " $2 " "))' "$file" >"$file.new"
    mv "$file.new" "$file"
  done
  for server in "${servers[@]}"; do
    mkdir -p "$results/$server"
    rm -f "$WORK/server-$server"-m*.log
  done
}

# The servers to which the table has ratios.
references() {
  echo "${servers[0]}"
  if [[ -n $BASELINE && $BASELINE != "${servers[0]}" ]]; then echo "$BASELINE"; fi
}

# Two cells: the lowest and the highest value.
extremes() { # digits server row figure
  values "${@:2}" | sort -g |
    awk -v format="%.$1f | %.$1f" 'NR == 1 { low = $1 } { high = $1 } END { printf (NR ? format : "|"), low, high }'
}

reasons() { # server row
  [ ! -f "$failures" ] || awk -F '\t' -v server="$1" -v row="$2" '$1 == server && $2 == row { print $3 }' "$failures"
}

# A line for each server. The first figure of a row comes with the costs.
lines() { # label row figure digits [costs]
  local label=$1 server number other
  for server in "${servers[@]}"; do
    number=$(median_of "$4" "$server" "$2" "$3")
    printf '| %s | %s | %s' "$label" "$server" "${number:-none}"
    if [ -n "$(reasons "$server" "$2")" ]; then printf ' (failed)'; fi
    printf ' | %s |' "$(extremes "$4" "$server" "$2" "$3")"
    for other in $(references); do printf ' %s |' "$(median_of 2 "$server" "$2" "$3" "$other")"; done
    if [ $# = 5 ]; then
      echo " $(median_of 3 "$server" "$2" cpu) | $(median_of 1 "$server" "$2" switches) | $(median_of 0 "$server" "$2" memory) |"
    else
      echo ' | | |'
    fi
    label=''
  done
}

flood_lines() { # row label
  lines "$2 at a time: p99 of a quiet client's puts, ms" "$1" p99 0
  lines "the same: the greedy client's requests per s" "$1" rate 0
}

row_lines() { # row
  local n=${1#*:} with=''
  if [[ $1 == tls-* ]]; then with='mutual TLS, '; fi
  if [[ $1 == *new-* ]]; then with+='new members, '; fi
  if [[ $1 == *pool-* ]]; then with+='a pool of connections, '; fi
  if [[ $1 == *far-* ]]; then with+="${ROUND_TRIP/%ms/ ms} between members, "; fi
  case $(kind "$1") in
    random)
      lines "$with$n puts/s at random times: p50, ms" "$1" p50 2 costs
      lines "the same: p99, ms" "$1" p99 1
      ;;
    mix)
      lines "$with$n clients mix gets and puts: p50 of the put, ms" "$1" p50 2 costs
      lines "the same: p50 of the get, ms" "$1" get-p50 2
      lines "the same: requests per s" "$1" rate 0
      ;;
    cas) lines "$with$n clients compare and put, with watches: per s" "$1" rate 0 costs ;;
    put | get) lines "$with$n clients only $(kind "$1"): per s" "$1" rate 0 costs ;;
    large) lines "${with}puts and gets of $((LARGE_SIZE / 1024)) KiB, $n at a time: per s" "$1" rate 0 costs ;;
    blob) lines "${with}puts of 100 KiB, $n at a time: per s" "$1" rate 0 costs ;;
    bulk) lines "$with$BULK_KEYS keys of 1 kB in transactions of 50, $n at a time: transactions per s" "$1" rate 0 costs ;;
    connect) lines "${with}connect, get and close, $n at a time: per s" "$1" rate 0 costs ;;
    putflood) flood_lines "$1" "${with}beside $n puts of 100 KiB" ;;
    smallflood) flood_lines "$1" "${with}beside $n small gets and puts" ;;
    listflood) flood_lines "$1" "${with}beside $n lists of 20 MB" ;;
    userflood) lines "a user beside another one on eight hosts, each with $n lists of 20 MB: its share, %" "$1" percent 0 ;;
    start)
      lines "${with}from the start until all members are healthy, s" "$1" seconds 1 costs
      lines "the same: CPU time, s" "$1" cpu-seconds 1
      ;;
    roll)
      lines "${with}a rolling restart under $n puts/s: p99, ms" "$1" p99 0
      lines "the same: puts that fail" "$1" failed 0
      lines "the same: until a member is ready, s" "$1" seconds 1
      lines "the same: its CPU time until \`/livez\` answers, s" "$1" cpu-seconds 2
      ;;
    kube)
      lines "${with}kube-apiserver on one new member, $n ConfigMaps of 4 KiB by 8 clients: per s" "$1" rate 0
      lines "the same: the store's CPU time, s" "$1" cpu-seconds 1
      ;;
    kill) lines "${with}first put after \`kill -9\` of the leader, ms" "$1" millis 0 ;;
    silent) lines "${with}first put after the leader falls silent, ms" "$1" millis 0 ;;
    stop) lines "${with}longest pause at an orderly stop of the leader, ms" "$1" millis 0 ;;
    idle) lines "${with}an idle member, % of a CPU" "$1" percent 2 costs ;;
  esac
}

# Prints the table and the failures. Fails if there are any.
table() {
  local row server reason heads='' rule='' status=0
  [ -f "$figures" ] || refuse "there are no results in $figures"
  echo "$(machine). Members: $MEMBERS. Target: $TARGET. Rounds: $ROUNDS. Mix: \`$MIX\`. Compare and put: \`$CAS\`."
  echo
  for server in $(references); do heads+=" to $server |" rule+='--:|'; done
  echo "| load | server | median | lowest | highest |$heads CPU ms per request | switches per request | resident MB |"
  echo "|---|---|--:|--:|--:|$rule--:|--:|--:|"
  for row in "${rows[@]}"; do row_lines "$row"; done
  for row in "${rows[@]}"; do
    for server in "${servers[@]}"; do
      while read -r reason; do
        [ $status = 1 ] || printf '\nFailed, and not in the medians:\n\n'
        echo "- $row, $server: $reason"
        status=1
      done < <(reasons "$server" "$row")
    done
  done
  return $status
}
