#!/usr/bin/env bash
# Prints the samples of long-run.sh as Markdown tables, or as an SVG plot of memory, disk and p99 over time:
#
#   tests/benchmarks/long-run-report.sh tables|plot samples.tsv
set -euo pipefail
export LC_ALL=C
# shellcheck source=tests/benchmarks/figures.sh
. "$(dirname "$0")/figures.sh"

if [[ $# != 2 || ! $1 =~ ^(tables|plot)$ || ! -s $2 ]]; then
  echo "usage: $0 tables|plot SAMPLES, where SAMPLES is the file samples.tsv of long-run.sh" >&2
  exit 2
fi
samples=$2

series() { # figure [subject]
  awk -F '\t' -v figure="$1" -v subject="${2:-}" '$2 == figure && (subject == "" || $3 == subject) { print $4 }' "$samples"
}

highest() { series "$@" | sort -g | tail -n 1; }

total() { series "$@" | awk '{ sum += $1 } END { printf "%.0f", sum }'; }

tables() {
  local load
  echo '| load | number | p50 of a typical round, ms | its p99 | p99 of the worst round | slowest of all |'
  echo '|---|--:|--:|--:|--:|--:|'
  for load in updates gets lists events; do
    printf '| %s | %s | %.1f | %.0f | %.0f | %.0f |\n' "$load" "$(total count "$load")" "$(series p50 "$load" | median)" \
      "$(series p99 "$load" | median)" "$(highest p99 "$load")" "$(highest max "$load")"
  done
  printf '\n| figure | value |\n|---|--:|\n'
  printf '| %s | %s |\n' \
    'rounds with a failed request' "$(total failed)" \
    'highest memory of a member without mapped files, MiB' "$(highest memory)" \
    'largest data directory, MB' "$(highest disk)" \
    'time to put all keys, s' "$(series step fill)" \
    'time to add two members, one after the other, s' "$(series step growth)" \
    'from the start on an empty disk until the member serves, s' "$(series step 'lost disk')" \
    'from the start of the killed leader until it serves, s' "$(series step 'killed leader')" \
    'time to hash the store of a member, s' "$(series step hash)" \
    'time to save the backup, s' "$(series step backup)"
}

plot() {
  awk -F '\t' '
    function x(second) { return left + (right - left) * second / end }
    function text(at, y, anchor, colour, words) {
      printf "<text x=\"%.0f\" y=\"%.0f\" text-anchor=\"%s\" fill=\"%s\">%s</text>\n", at, y, anchor, colour, words
    }
    # The distance of grid lines that gives at most six of them: 1, 2 or 5 times a power of ten.
    function spacing(most,    unit) {
      for (unit = 1; unit * 30 < most; unit *= 10) {}
      return unit * 6 >= most ? unit : unit * 12 >= most ? 2 * unit : 5 * unit
    }
    function scaled(value, logarithmic) { return !logarithmic ? value : value < 1 ? 0 : log(value) / log(10) }
    function panel(figure, title, subjects, logarithmic,    names, count, most, gap, level, i, n, path) {
      base += height + 50
      most = scaled(highest[figure], logarithmic)
      gap = spacing(most)
      most = (int(most / gap) + 1) * gap
      text(left, base - height - 10, "start", black, title)
      for (level = 0; level <= most; level += gap) {
        printf "<path d=\"M%d %.0fH%d\" stroke=\"#d1d9e0\"/>\n", left, base - height * level / most, right
        text(left - 6, base - height * level / most + 4, "end", black, logarithmic ? 10 ^ level : level)
      }
      count = split(subjects, names, " ")
      for (i = count; i >= 1; i--) {
        path = ""
        for (n = 1; n <= NR; n++) {
          if (series[n] != figure FS names[i]) continue
          path = path sprintf("%s%.1f %.1f", path == "" ? "M" : "L", x(at[n]), base - height * scaled(value[n], logarithmic) / most)
        }
        printf "<path d=\"%s\" stroke=\"%s\" stroke-width=\"1.3\"/>\n", path, colours[i]
        text(right + 10, base - height + 18 * i, "start", colours[i], names[i])
      }
    }
    { at[NR] = $1; series[NR] = $2 FS $3; value[NR] = $4 + 0 }
    $2 != "step" && $1 > end { end = $1 }
    $4 + 0 > highest[$2] { highest[$2] = $4 + 0 }
    END {
      black = "#1f2328"; split("#0072b2 #d55e00 #009e73 #cc79a7", colours, " ")
      left = 60; right = 790; height = 130; base = 10
      printf "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 860 585\" width=\"860\" fill=\"none\""
      print " font-family=\"Helvetica, Arial, sans-serif\" font-size=\"13\">"
      print "<title>Memory, disk and p99 of three members over time</title>"
      print "<rect width=\"100%\" height=\"100%\" rx=\"6\" fill=\"#ffffff\"/>"
      for (n = 1; n <= NR; n++) {
        if (series[n] !~ /^step\t(fill|growth|hash|lost disk|killed leader|backup)$/) continue
        # The backup may outlast the loads.
        last = at[n] + value[n] < end ? at[n] + value[n] : end
        printf "<path d=\"M%.0f 26V550H%.0fV26\" fill=\"#fff1c2\" stroke=\"#ffffff\" stroke-width=\"2\"/>\n", x(at[n]), x(last) + 2
        text(x((at[n] + last) / 2), 20, "middle", black, substr(series[n], 6))
      }
      panel("memory", "memory without mapped files, MiB", "m1 m2 m3", 0)
      panel("disk", "data directory, MB", "m1 m2 m3", 0)
      panel("p99", "p99 of each round, ms", "updates gets lists events", 1)
      for (minute = 0; 60 * minute <= end; minute += spacing(end / 120)) text(x(60 * minute), 570, "middle", black, minute " min")
      print "</svg>"
    }' "$samples"
}

if [ "$1" = tables ]; then tables; else plot; fi
