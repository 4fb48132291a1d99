#!/usr/bin/env bash
# Draws one server's ratios to etcd as an SVG chart. It reads figures.tsv of real-loads.sh, or several such files
# joined into one. This makes the chart of the README:
#
#   tests/benchmarks/chart.sh docs/images/benchmarks.tsv MetaStore > docs/images/benchmarks.svg
#
# Each row that both servers have gets a bar for its main figure. A ratio is the median of the ratios within each
# round, as in the tables.
set -euo pipefail
export LC_ALL=C
# shellcheck source=tests/benchmarks/figures.sh
. "$(dirname "$0")/figures.sh"

refuse() {
  echo "$*" >&2
  exit 2
}

[ $# = 2 ] || refuse "usage: $0 FIGURES SERVER"
figures=$1 server=$2
[[ -f $figures && -r $figures ]] || refuse "cannot read the file $figures"
[[ $server =~ ^[A-Za-z0-9_]+$ ]] || refuse "the name of a server has only letters, digits and _, unlike '$server'"

# Prints how many times better than etcd the server is, and the label. A rate is better if higher, all else if lower.
bar() { # row figure label
  local ratio notes=''
  ratio=$(median_of 6 "$server" "$1" "$2" etcd)
  [[ $ratio == *[1-9]* ]] || return 0
  if [ "$2" != rate ]; then ratio=$(calculate "1 / $ratio"); fi
  if [[ $1 == tls-* ]]; then notes+=', TLS'; fi
  if [[ $1 == *new-* ]]; then notes+=', just started'; fi
  if [[ $1 == *far-* ]]; then notes+=', distant members'; fi
  printf '%s\t%s\n' "$ratio" "$3${notes:+ (${notes#, })}"
}

bars() { # row
  local n=${1#*:}
  [[ $1 =~ ^(tls-)?(new-|far-)?([a-z-]+)(:[0-9]+)?$ ]] || return 0
  case ${BASH_REMATCH[3]} in
    random)
      bar "$1" p50 "median latency at $n puts/s"
      bar "$1" memory "memory at $n puts/s"
      ;;
    mix) bar "$1" p50 "latency of a put among gets, $n clients" ;;
    cas) bar "$1" rate "compare-and-puts per second, $n clients" ;;
    put) bar "$1" rate "puts per second, $n clients" ;;
    get) bar "$1" rate "gets per second, $n clients" ;;
    large) bar "$1" rate 'large values per second' ;;
    blob) bar "$1" rate "puts of 100 KiB per second, $n clients" ;;
    bulk) bar "$1" rate 'keys per second in large transactions' ;;
    connect) bar "$1" rate 'new connections per second' ;;
    kube) bar "$1" rate "ConfigMaps per second, the first $n" ;;
    start) bar "$1" seconds 'time to start a cluster' ;;
    kill) bar "$1" millis 'time to replace a killed leader' ;;
    silent) bar "$1" millis 'time to replace a silent leader' ;;
    stop) bar "$1" millis 'pause at an orderly stop of the leader' ;;
    idle) bar "$1" percent 'CPU time of an idle member' ;;
  esac
}

# The chart has a background of its own, so that it is legible on light and dark pages.
draw() {
  awk -F '\t' -v server="$server" '
    function x(factor) { return left + (log(factor) - lowest) / (highest - lowest) * (right - left) }
    function text(at, y, anchor, colour, words) {
      printf "<text x=\"%.0f\" y=\"%d\" text-anchor=\"%s\" fill=\"%s\">%s</text>\n", at, y, anchor, colour, words
    }
    function gridline(factor, colour, words) {
      if (log(factor) < lowest || log(factor) > highest) return
      printf "<path d=\"M%.0f %dV%d\" stroke=\"%s\"/>\n", x(factor), top - 4, bottom + 4, colour
      text(x(factor), bottom + 20, "middle", grey, words)
    }
    function bar(i,    ahead, y, end, times) {
      ahead = factors[i] >= 1
      y = top + (i - 1) * step
      end = x(factors[i])
      times = ahead ? factors[i] : 1 / factors[i]
      text(labels_end, y + 15, "end", black, labels[i])
      printf "<path d=\"M%.0f %dH%.0f\" stroke=\"%s\" stroke-width=\"14\"/>\n", x(1), y + 11, end, ahead ? blue : orange
      text(end + (ahead ? 5 : -5), y + 15, ahead ? "start" : "end", black, sprintf(times < 9.95 ? "%.1f×" : "%.0f×", times))
    }
    { factors[NR] = $1; labels[NR] = $2 }
    END {
      black = "#1f2328"; grey = "#59636e"; blue = "#0969da"; orange = "#bc4c00"
      width = 860; labels_end = 360; left = 410; right = 810; top = 40; step = 22
      bottom = top + NR * step
      # Each side has room for its heading.
      highest = log(factors[1]); lowest = log(factors[NR])
      if (highest < log(2)) highest = log(2)
      if (lowest > -highest / 2) lowest = -highest / 2
      if (highest < -lowest / 2) highest = -lowest / 2
      printf "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" width=\"%d\"", width, bottom + 52, width
      print " font-family=\"Helvetica, Arial, sans-serif\" font-size=\"13\">"
      print "<title>How many times better or worse " server " is than etcd</title>"
      print "<rect width=\"100%\" height=\"100%\" rx=\"6\" fill=\"#ffffff\"/>"
      text(x(1) - 10, 24, "end", orange, "← etcd is better")
      text(x(1) + 10, 24, "start", blue, server " is better →")
      count = split("3 10 30 100", ticks, " ")
      for (i = 1; i <= count; i++) {
        gridline(ticks[i], "#e1e6eb", ticks[i] "×")
        gridline(1 / ticks[i], "#e1e6eb", ticks[i] "×")
      }
      for (i = 1; i <= NR; i++) bar(i)
      gridline(1, grey, "equal")
      text(x(1), bottom + 40, "middle", grey, "ratio, on a logarithmic scale")
      print "</svg>"
    }'
}

all=$(cut -f 2 "$figures" | sort -u | while read -r row; do bars "$row"; done | sort -gr)
[ -n "$all" ] || refuse "$figures has no figure that both etcd and $server have"
draw <<<"$all"
