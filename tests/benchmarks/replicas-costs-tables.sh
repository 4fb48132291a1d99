# The tables of the part costs of replicas.sh, which sources this file.
# shellcheck shell=bash
# shellcheck disable=SC2153,SC2154  # replicas.sh and servers.sh set the variables

cost_heads() { # head-of-the-labels
  printf '\n| %s |' "$1"
  printf ' %s replicas |' "${counts[@]}"
  printf '\n|---|'
  printf -- '--:|%.0s' "${counts[@]}"
  echo
}

# Each cell has the values of both rounds, in their order.
cost_line() { # label row figure digits
  local count
  printf '| %s |' "$1"
  for count in "${counts[@]}"; do
    awk -F '\t' -v count="$count" -v row="$2" -v figure="$3" -v format="%.$4f" '
      $1 == count && $2 == row && $4 == figure { cell = cell (cell == "" ? "" : " / ") sprintf(format, $5) }
      END { printf " %s |", cell == "" ? "none" : cell }' "$figures"
  done
  echo
}

print_leader_costs() {
  local n
  cost_heads "the leader's CPU time, µs"
  cost_line 'for an idle second' idle leader 0
  for n in "${put_rates[@]}"; do cost_line "for a put, at $n per s" "put:$n" leader 0; done
  for n in "${get_rates[@]}"; do cost_line "for a get, at $n per s" "get:$n" leader 1; done
  n=${get_rates[1]}
  cost_line "for a get, at $n per s over all replicas (or all voters)" "spread:$n" leader 1
  cost_line 'for a read index of these gets' "spread:$n" leader-per-index 0
  for n in "${watches[@]}"; do cost_line "for a put, with $n watches" "watch:$n" leader-per-put 0; done
  for n in "${watches[@]}"; do cost_line "for an event, with $n watches" "watch:$n" leader 2; done
}

print_reader_costs() {
  local n
  cost_heads 'the member with the gets and watches'
  cost_line 'µs for an idle second' idle reader 0
  for n in "${put_rates[@]}"; do cost_line "µs for a put, at $n per s" "put:$n" reader 0; done
  for n in "${get_rates[@]}"; do cost_line "µs for a get, at $n per s" "get:$n" reader 1; done
  for n in "${get_rates[@]}"; do cost_line "gets that share a read index, at $n per s" "get:$n" gets-per-index 1; done
  cost_line "µs for an event, with ${watches[1]} watches" "watch:${watches[1]}" reader 2
}

print_conditions() {
  local row count rate
  cost_heads "requests or events per s; busy CPUs of all members; of the leader's compilers"
  for row in $(cost_rows); do
    printf '| %s |' "$row"
    for count in "${counts[@]}"; do
      rate=$(median_of 0 "$count" "$row" rate)
      printf ' %s; %s; %s |' "${rate:-0}" "$(median_of 2 "$count" "$row" cpus)" "$(median_of 2 "$count" "$row" compilers)"
    done
    echo
  done
}

# Extends the costs with the most replicas in a straight line. The variables of awk are in µs.
print_estimate() {
  local most=${counts[-1]} low=${put_rates[0]} high=${put_rates[1]}
  awk -v most="$most" -v high="$high" -v cpus="$LEADER_CPUS" -v trip="$ROUND_TRIP_MICROS" \
    -v idle0="$(median_of 3 0 idle leader)" -v idle="$(median_of 3 "$most" idle leader)" \
    -v low0="$(median_of 3 0 "put:$low" leader)" -v low_most="$(median_of 3 "$most" "put:$low" leader)" \
    -v high0="$(median_of 3 0 "put:$high" leader)" \
    -v read_index="$(median_of 3 "$most" "spread:${get_rates[1]}" leader-per-index)" '
    function appends(rate) { return append * (rate < limit ? rate : limit) }
    function last(each) { return (cpus * 1e6 - idle0 - high * high0) / each }
    BEGIN {
      idle = (idle - idle0) / most; append = (low_most - low0) / most; limit = 1e6 / trip
      printf "\nEach replica costs the leader %.0f µs in an idle second, %.0f µs for an append, and %.0f µs for a read index.\n",
        idle, append, read_index
      if (append <= 0 || read_index <= 0 || idle + appends(high) <= 0) {
        print "There is no estimate, because a cost is missing or below the noise."
        exit
      }
      print "The estimate assumes:\n"
      print "- These costs stay the same with more replicas, and the work of the leader spreads over its CPUs."
      printf "- A replica has at most one append and one request for a read index in flight, and each takes %d µs.\n", trip
      printf "  So it causes at most %.0f of each in a second. Further puts and gets share them at no cost.\n", limit
      print "- A replica that serves gets asks for read indexes without a pause."
      printf "\nAt %d puts per s, a leader with %d CPUs ends at %d replicas that serve watches,", high, cpus,
        last(idle + appends(high))
      printf " or at %d that also serve linearizable gets.\n", last(idle + appends(high) + limit * read_index)
    }'
}

print_costs() {
  echo "$(machine). $MEMBERS voters, and values of $VALUE_SIZE bytes."
  echo "Each cell has two measurements of $DURATION s: one while replicas were added, and one while they were removed."
  echo "Times leave out the JVM's compilers. The time for a request or an event also leaves out the idle time."
  echo "Puts go to the leader. Linearizable gets and watches go to one replica, or to the leader if there is none."
  echo "The member with the watches also gets their $WATCH_RATE puts per s. Each put has an event for a tenth of the watches."
  print_leader_costs
  print_reader_costs
  print_conditions
  print_estimate
  echo
}
