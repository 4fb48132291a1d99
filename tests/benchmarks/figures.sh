# A file of measured figures, and their medians. The variable figures names the file. Each line has a server, a row,
# a round, a figure and its value, with tabs between them.
# shellcheck shell=bash
# shellcheck disable=SC2154  # the script sets figures

record() { # server row round figure value
  printf '%s\t%s\t%s\t%s\t%s\n' "$@" >>"$figures"
}

# The values of a figure, one for each round. With another server, their ratios to its values of the same rounds.
values() { # server row figure [other]
  awk -F '\t' -v server="$1" -v row="$2" -v figure="$3" -v other="${4:-}" '
    $2 == row && $4 == figure && $1 == server { own[$3] = $5 }
    $2 == row && $4 == figure && $1 == other { base[$3] = $5 }
    END {
      for (round in own) {
        if (other == "") print own[round]
        else if (base[round] > 0) print own[round] / base[round]
      }
    }' "$figures"
}

# The median of these values; nothing if there are none.
median_of() { # digits server row figure [other]
  local all
  all=$(values "${@:2}")
  if [ -n "$all" ]; then rounded "$(median <<<"$all")" "$1"; fi
}

median() { # numbers on standard input
  sort -g | awk '{ a[NR] = $1 } END { print NR % 2 ? a[(NR + 1) / 2] : (a[NR / 2] + a[NR / 2 + 1]) / 2 }'
}

rounded() { # number digits
  printf "%.${2:-0}f" "$1"
}

calculate() { awk "BEGIN { printf \"%.6f\", $1 }"; }

# A time as an option of bench takes it.
as_duration() { # seconds
  echo "$(rounded "$(calculate "$1 * 1000")")ms"
}
