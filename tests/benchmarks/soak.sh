#!/usr/bin/env bash
# Runs a cluster for hours under a steady load, with compactions, kills and changes of members, and draws
# what it uses over time: memory, files, threads, disk and latency. A line that rises shows a leak.
#
#   tests/benchmarks/soak.sh > soak.svg
#
# After each round of load the history is compacted up to the end of the round before. In turn, in every fifth
# round, a member is killed and started again, or removed and added with an empty disk. The load then goes to
# the others. The first member runs from the start to the end, or no leak could grow.
#
# It needs curl. Settings from the environment, besides those of tests/benchmarks/servers.sh:
#   SERVER   (rocksdb)
#   MINUTES  (120)
#   SECONDS_EACH  length of a round (60)
#   RATE     puts per second; as many transactions and gets, a tenth as many watched puts and renewals (100)
#   KEYS     different keys (20000)
#   MEMBERS  (3)
#
# MINUTES=3 SECONDS_EACH=15 tries it. The samples stay in WORK/results/samples: round, series, member, value.
set -euo pipefail
MEMBERS=${MEMBERS:-3}
# shellcheck source=tests/benchmarks/servers.sh
. "$(dirname "$0")/servers.sh"
SERVER=${SERVER:-rocksdb}
MINUTES=${MINUTES:-120}
SECONDS_EACH=${SECONDS_EACH:-60}
RATE=${RATE:-100}
KEYS=${KEYS:-20000}

samples=$results/samples
faults=$results/faults
command=SERVER_$SERVER
plain=${!command}

revision() {
  post kv/range '{"key":"AA=="}' | sed -n 's/.*"revision":"\([0-9]*\)".*/\1/p'
}

restart() { # member
  kill_member "$1"
  sleep 3
  launch "$SERVER" "$1"
  await_member "$SERVER" "$1"
}

replace() { # member
  remove_member "$1"
  kill_member "$1"
  rm -rf "$WORK/data-$SERVER/m$1"
  post cluster/member/add "{\"peerURLs\":[\"$(peer_url "$1")\"]}" >/dev/null
  printf -v "$command" '%s' "$plain --initial-cluster-state existing"
  launch "$SERVER" "$1"
  printf -v "$command" '%s' "$plain"
  await_member "$SERVER" "$1"
}

sample_members() { # round
  local m
  for m in $(members); do
    http_get "$m" /metrics | awk -v at="$1" -v m="$m" '
      /^process_resident_memory_bytes / { print at, "memory", m, $2 / 1e6 }
      /^(jvm_memory_used_bytes{area="heap"}|go_memstats_heap_inuse_bytes) / { print at, "heap", m, $2 / 1e6 }
      /^process_open_fds / { print at, "files", m, $2 }
      /^(jvm_threads_current|go_threads) / { print at, "threads", m, $2 }'
    # Files disappear while they are counted, which is no failure.
    { du -sk "$WORK/data-$SERVER/m$m" 2>/dev/null || true; } |
      awk -v at="$1" -v m="$m" '{ print at, "disk", m, $1 / 1e3 }'
  done >>"$samples"
}

# One round of load, into the series p99 and failed.
load() { # round
  local options kind failed=0 running=() kinds=()
  for options in {put,txn,range}" --clients 8 --rate $RATE --key-space $KEYS" \
    "watch --watchers 20 --put-rate $((RATE / 10 + 1))" "lease-keepalive --leases 100 --rate $((RATE / 10 + 1))"; do
    kind=${options%% *}
    kinds+=("$kind")
    rm -f "$results/$kind.json"
    # shellcheck disable=SC2086  # the options are meant to be split into words
    bench_in_background "$results/$kind.log" $options --conns 6 --duration "$((SECONDS_EACH - 5))s" \
      --warmup 0s --give-up 60s --json "$results/$kind.json"
    running+=($!)
  done
  # Requests may fail when a leader is lost, which is a figure here. A load without a result counts as one.
  # The result of watches has no such number.
  wait "${running[@]}" || true
  for kind in "${kinds[@]}"; do
    failed=$((failed + $(value "$results/$kind.json" failed || echo 1) + 0))
  done
  {
    echo "$1 p99 0 $(value "$results/put.json" p99)"
    echo "$1 failed 0 $failed"
  } >>"$samples"
}

draw() {
  awk -v faults="$(cat "$faults")" -v rounds="$((round - 1))" -v members="$MEMBERS" -v minutes="$(((SECONDS - began) / 60))" '
    { sum[$2, $3, $1] = $4; if ($4 > max[$2]) max[$2] = $4 }
    function chart(series, title, member, at, x, y, line, top) {
      top = max[series] > 0 ? max[series] : 1
      printf "<text x=\"60\" y=\"%d\">%s</text>\n", base - 92, title
      printf "<text x=\"54\" y=\"%d\" text-anchor=\"end\">%.4g</text>\n", base - 76, top
      printf "<text x=\"54\" y=\"%d\" text-anchor=\"end\">0</text>\n", base
      printf "<path d=\"M60 %dH860\" stroke=\"#999\"/>\n", base
      for (member = 0; member <= 9; member++) {
        line = ""
        for (at = 1; at <= rounds; at++) {
          if ((series, member, at) in sum) {
            x = 60 + 800 * at / rounds
            y = base - 80 * sum[series, member, at] / top
            line = line (line == "" ? "M" : "L") sprintf("%.1f %.1f", x, y)
          }
        }
        if (line != "") printf "<path d=\"%s\" stroke=\"%s\"/>\n", line, colour[member]
      }
      base += 120
    }
    END {
      split("#d55e00 #0072b2 #009e73 #cc79a7 #e69f00", colour, " "); colour[0] = "#333"
      height = 7 * 120 + 30
      printf "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 880 %d\" fill=\"none\"", height
      print " font-family=\"sans-serif\" font-size=\"12\" stroke-width=\"1.3\">"
      printf "<rect width=\"880\" height=\"%d\" fill=\"#fff\"/>\n<g>\n", height
      count = split(faults, lines, "\n")
      for (i = 1; i <= count; i++) {
        split(lines[i], fault, " ")
        printf "<path d=\"M%.1f 20V%d\" stroke=\"#ddd\"><title>%s</title></path>\n",
          60 + 800 * fault[1] / rounds, height - 30, lines[i]
      }
      base = 110
      chart("memory", "resident memory, MB"); chart("heap", "heap in use, MB"); chart("files", "open files")
      chart("threads", "threads"); chart("disk", "data on the disk, MB")
      chart("p99", "99th percentile of puts, ms"); chart("failed", "failed requests per round")
      printf "<text x=\"60\" y=\"%d\">0</text><text x=\"860\" y=\"%d\" text-anchor=\"end\">%d minutes</text>\n",
        height - 10, height - 10, minutes
      for (i = 1; i <= members; i++)
        printf "<text x=\"%d\" y=\"%d\" style=\"fill:%s\">m%d</text>\n", 380 + 40 * i, height - 10, colour[i], i
      print "</g>\n</svg>"
    }' "$samples" | sed 's/<text /<text fill="#333" /g'
}

say "results go to $results"
start_empty "$SERVER"
fill "$KEYS" 256
: >"$faults"
before=$(revision)
began=$SECONDS
for ((round = 1; SECONDS - began < 60 * MINUTES; round++)); do
  fault=''
  AT=$(members)
  if ((round % 5 == 0)); then
    member=$((round / 10 % (MEMBERS - 1) + 2))
    AT=$(members | grep -vx "$member")
    if ((round % 10 == 0)); then fault=replace; else fault=restart; fi
    echo "$round $fault m$member" >>"$faults"
  fi
  load "$round" &
  loading=$!
  if [ -n "$fault" ]; then
    sleep $((SECONDS_EACH / 4))
    "$fault" "$member"
  fi
  wait "$loading"
  now=$(revision)
  post kv/compaction "{\"revision\":\"$before\",\"physical\":true}" >/dev/null ||
    say "round $round: the compaction was not acknowledged"
  before=$now
  sample_members "$round"
done
draw
stop
rm -rf "$WORK/data-$SERVER"
