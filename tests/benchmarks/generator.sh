# One load generator for many loads, so that its start and its warm-up are in no measurement. Scripts
# source it after servers.sh. It takes the file descriptors 4 and 5.
# shellcheck shell=bash

generator=''

start_generator() {
  rm -f "$WORK/commands" "$WORK/answers"
  mkfifo "$WORK/commands" "$WORK/answers"
  # shellcheck disable=SC2086  # the command is meant to be split into words
  setsid $BENCH batch <"$WORK/commands" >"$WORK/answers" 2>>"$WORK/generator.log" &
  generator=$!
  disown "$generator"
  exec 4>"$WORK/commands" 5<"$WORK/answers"
}

# Ends a process group, and waits until its ports are free.
end_group() { # id
  while kill -KILL -- "-$1" 2>/dev/null; do sleep 0.05; done
}

stop_generator() {
  if [ -n "$generator" ]; then end_group "$generator"; fi
  rm -f "$WORK/commands" "$WORK/answers"
}

# Runs a command of bench at all members, or at those that AT names, and returns its exit code.
generate() { # json-file command-with-options [last-arguments]
  local line
  : >"$1"
  # In a subshell, which SIGPIPE ends if the generator is gone.
  # shellcheck disable=SC2046,SC2086,SC2154  # the members are meant to be split into words; servers.sh sets client_tls
  (echo "${2//$'\n'/ } --json --endpoints $(endpoints ${AT:-$(members)})" \
    "${TLS:+$(printf '"%s" ' "${client_tls[@]}")}${3:-}" >&4) || true
  while read -r line <&5; do
    case $line in
      'exit '*) return "${line#exit }" ;;
      *) echo "$line" >>"$1" ;;
    esac
  done
  echo "the load generator has ended, see $WORK/generator.log" >>"$WORK/generator.log"
  return 1
}

# The reason why the last command failed.
generator_failure() { # json-file
  if grep -q '"errors"' "$1"; then
    echo "$(value "$1" outstanding) requests without an answer, errors $(sed -n 's/.*"errors": \(.*\)}$/\1/p' "$1")"
  else
    tail -n 1 "$WORK/generator.log"
  fi
}
