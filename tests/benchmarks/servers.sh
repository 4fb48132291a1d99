# What the comparisons share; they source it. It starts servers one at a time, each of MEMBERS members
# (1, unless the script has set it), each member in a process group of its own on its own data
# directory, and looks at them from outside.
#
# Settings, all from the environment:
#   SERVER_<name>  the command that starts a server and takes etcd's flags
#   OPTIONS_<name> further options for the JVM of that server
#   BENCH          the load generator (bin/metastore bench)
#   WORK           where data and results go; on the disk you mean to measure (a new folder in TMPDIR).
#                  Results stay in WORK/results.
#   PORT           client port of every server's first member, the next one is its peer port (23790);
#                  the other members' ports follow
#   TLS            1 for mutual TLS with clients and between up to five members, 0 for none (0)
#   CPUS           processors for each member, such as 0.5, as the limit of a container (no limit)
#   CPU_CGROUP     for CPUS, the folder of a control group with the cpu controller. Each member gets a group in it.
# shellcheck shell=bash

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
SERVER_etcd=${SERVER_etcd:-etcd}
SERVER_rocksdb=${SERVER_rocksdb:-$root/bin/metastore serve}
SERVER_memory=${SERVER_memory:-$root/bin/metastore serve --storage memory}
# The same as rocksdb, with Ratis' gRPC transport between the members.
SERVER_grpc=${SERVER_grpc:-$SERVER_rocksdb --peer-transport grpc}
BENCH=${BENCH:-$root/bin/metastore bench}
WORK=${WORK:-$(mktemp -d "${TMPDIR:-/tmp}/$(basename "$0" .sh).XXXXXX")}
PORT=${PORT:-23790}
START_SECONDS_MAX=${START_SECONDS_MAX:-120}
MEMBERS=${MEMBERS:-1}
TLS=${TLS:-0}
TLS=${TLS#0}
client_tls=(--cacert "$WORK/ca.crt" --cert "$WORK/member.crt" --key "$WORK/member.key")
# With a proxy on the peer ports, members listen so many ports higher.
PEER_LISTEN_OFFSET=0

results=$WORK/results
mkdir -p "$results"
figures=$results/figures.tsv
# shellcheck source=tests/benchmarks/figures.sh
. "$root/tests/benchmarks/figures.sh"
# The process group of each member, from 1 on.
groups=()

say() { echo "$*" >&2; }

# Ends the script because of a wrong setting.
refuse() {
  say "$*"
  exit 2
}

CPUS=${CPUS:-} CPU_CGROUP=${CPU_CGROUP:-}
[[ -z $CPUS || ($CPUS =~ ^[0-9]*\.?[0-9]+$ && -w $CPU_CGROUP/cgroup.procs) ]] ||
  refuse "CPUS must be a number such as 0.5, and needs CPU_CGROUP: a control group that you may change"

members() { seq "$MEMBERS"; }

client_port() { # member
  echo $((PORT + 2 * ($1 - 1)))
}

# Health and metrics without TLS, beside a client port with it.
metrics_port() { # member
  echo $(($(client_port "$1") + 10))
}

peer_url() { # member [offset]
  echo "http${TLS:+s}://127.0.0.1:$((PORT + 2 * ($1 - 1) + 1 + ${2:-0}))"
}

# Puts commas between words.
joined() {
  local IFS=,
  echo "$*"
}

endpoints() { # member...
  local m urls=()
  for m in "$@"; do urls+=("http${TLS:+s}://127.0.0.1:$(client_port "$m")"); done
  joined "${urls[@]}"
}

# An authority, and one certificate for members and clients. The keys are those of kubeadm: RSA with 2048 bits.
certificates() {
  local request=(openssl req -config /dev/null -x509 -newkey rsa:2048 -nodes -days 30)
  [ ! -f "$WORK/member.crt" ] || return 0
  "${request[@]}" -subj /CN=authority -addext basicConstraints=critical,CA:TRUE \
    -keyout "$WORK/ca.key" -out "$WORK/ca.crt" 2>"$WORK/openssl.log" &&
    "${request[@]}" -subj /CN=bench -addext subjectAltName=IP:127.0.0.1 -CA "$WORK/ca.crt" -CAkey "$WORK/ca.key" \
      -keyout "$WORK/member.key" -out "$WORK/member.crt" 2>"$WORK/openssl.log" && return
  say "no certificates, which need OpenSSL 3: $(tail -n 1 "$WORK/openssl.log")"
  exit 1
}

# Moves the calling shell into a control group that has CPUS processors.
limit_processors() { # member
  local group quota
  group=$CPU_CGROUP/benchmark-$(client_port "$1") quota=$(rounded "$(calculate "$CPUS * 100000")")
  mkdir -p "$group"
  if [ -f "$group/cpu.max" ]; then echo "$quota" >"$group/cpu.max"; else echo "$quota" >"$group/cpu.cfs_quota_us"; fi &&
    echo "$BASHPID" >"$group/cgroup.procs"
}

# Replaces the calling shell with a member's command.
become_member() { # member command...
  [ -z "$CPUS" ] || limit_processors "$1" || exit
  exec setsid "${@:2}"
}

# A member runs in a process group of its own, since a launcher may put a child in its place.
launch() { # name member
  local command=SERVER_$1 options=OPTIONS_$1 m cluster=() secure=()
  if healthy "$2"; then
    say "something answers on port $(client_port "$2") already: stop it, or set PORT"
    exit 1
  fi
  for m in $(members); do cluster+=("m$m=$(peer_url "$m")"); done
  mkdir -p "$WORK/data-$1"
  if [ -n "$TLS" ]; then
    certificates
    secure=(--{,peer-}cert-file="$WORK/member.crt" --{,peer-}key-file="$WORK/member.key"
      --{,peer-}trusted-ca-file="$WORK/ca.crt" --{,peer-}client-cert-auth
      --listen-metrics-urls "http://127.0.0.1:$(metrics_port "$2")")
  fi
  # shellcheck disable=SC2086  # the command is meant to be split into words
  METASTORE_JAVA_OPTS="${METASTORE_JAVA_OPTS-} ${!options-}" become_member "$2" ${!command} --name "m$2" \
    --data-dir "$WORK/data-$1/m$2" \
    --listen-client-urls "$(endpoints "$2")" \
    --advertise-client-urls "$(endpoints "$2")" \
    "${secure[@]}" \
    --listen-peer-urls "$(peer_url "$2" "$PEER_LISTEN_OFFSET")" \
    --initial-advertise-peer-urls "$(peer_url "$2")" \
    --initial-cluster "$(joined "${cluster[@]}")" \
    >>"$WORK/server-$1-m$2.log" 2>&1 </dev/null &
  groups[$2]=$!
  # Its end is no news.
  disown "$!"
}

alive() { # member
  # By its number too: at first the group is not there yet.
  kill -0 -- "-${groups[$1]}" 2>/dev/null || kill -0 "${groups[$1]}" 2>/dev/null
}

# A member's answer to an HTTP request, with its status line and headers.
http_get() { # member path
  local line port
  if [ -n "$TLS" ]; then port=$(metrics_port "$1"); else port=$(client_port "$1"); fi
  (
    exec 3<>"/dev/tcp/127.0.0.1/$port" || exit 1
    printf 'GET %s HTTP/1.1\r\nhost: bench\r\nconnection: close\r\n\r\n' "$2" >&3
    while read -r -t 5 line <&3; do echo "$line"; done
  ) 2>/dev/null
}

# Whether /health says yes, which on etcd and MetaStore means that a linearizable read was answered.
healthy() { # member
  [[ $(http_get "$1" /health | head -n 1) == *" 200 "* ]]
}

# The value of a metric that has one series, as a whole number; 0 if it is missing.
metric() { # member name
  http_get "$1" /metrics | awk -v name="$2" '$0 ~ "^" name "[ {]" { value = $NF } END { printf "%.0f", value }'
}

# The answer of the JSON gateway, without TLS. It needs curl.
post() { # path json [member]
  curl -sf --noproxy '*' --max-time 120 --retry 5 -d "$2" "$(endpoints "${3:-1}")/v3/$1"
}

# The member that leads.
leader() {
  local m
  for m in $(members); do
    if [[ $(http_get "$m" /metrics) =~ etcd_server_is_leader(\{[^}]*\})?\ 1 ]]; then
      echo "$m"
      return
    fi
  done
  say "no member leads"
  exit 1
}

# Waits until a member answers.
await_member() { # name member
  local end=$((SECONDS + START_SECONDS_MAX))
  until healthy "$2"; do
    if [ $SECONDS -ge $end ] || ! alive "$2"; then
      say "server $1 does not answer on port $(client_port "$2"), see $WORK/server-$1-m$2.log"
      exit 1
    fi
    # More frequent questions would take processor time from the start.
    sleep 0.05
  done
}

kill_member() { # member
  kill -KILL -- "-${groups[$1]}"
  while alive "$1"; do sleep 0.05; done
}

# Starts a server on the data it has and waits until every member answers.
start() { # name
  local m
  for m in $(members); do launch "$1" "$m"; done
  for m in $(members); do await_member "$1" "$m"; done
}

# The same on an empty data directory.
start_empty() { # name
  rm -rf "$WORK/data-$1"
  start "$1"
}

stop() { # signal
  local m
  for m in "${!groups[@]}"; do kill "-${1:-TERM}" -- "-${groups[$m]}" 2>/dev/null || true; done
  for m in "${!groups[@]}"; do
    while alive "$m"; do sleep 0.05; done
    [ -z "$CPUS" ] || rmdir "$CPU_CGROUP/benchmark-$(client_port "$m")" || true
  done
  groups=()
}
trap stop EXIT
trap 'exit 1' INT TERM

# At all members, or at those that AT names.
bench() { # operation option...
  # shellcheck disable=SC2046,SC2086  # these are meant to be split into words
  $BENCH "$@" --endpoints "$(endpoints ${AT:-$(members)})" ${TLS:+"${client_tls[@]}"}
}

# The same in the background, as the process $!: a function would be a shell with a child.
bench_in_background() { # log operation option...
  (
    exec >/dev/null 2>"$1"
    shift
    # shellcheck disable=SC2046,SC2086  # these are meant to be split into words
    exec $BENCH "$@" --endpoints "$(endpoints ${AT:-$(members)})" ${TLS:+"${client_tls[@]}"}
  ) &
}

# A measurement into a file; a table with failed requests in it would compare nothing.
measure() { # file operation option...
  local file=$1
  shift
  if ! bench "$@" --json "$file" >/dev/null; then
    say "requests failed, see $file: $(sed -n 's/.*"errors": //p' "$file" 2>/dev/null)"
    exit 1
  fi
}

# Puts so many keys with values, in transactions of 100 puts.
fill() { # keys value-size [option...]
  bench txn --txn-ops 100 --txn-gets 0 --sequential-keys --key-space "$1" --val-size "$2" "${@:3}" \
    --total $((($1 + 99) / 100)) --warmup 0s --give-up 60s --clients 10 --conns $((2 * MEMBERS)) >/dev/null
}

# The statistics of the processes of the server, or of one member, comm left out so that fields can
# be counted.
server_stat() { # [member]
  local all=" ${groups[*]} "
  if [ $# = 1 ]; then all=" ${groups[$1]} "; fi
  # Processes end while they are listed, which is no failure.
  { cat /proc/[0-9]*/stat 2>/dev/null || true; } | sed 's/^.*) //' |
    awk -v groups="$all" 'index(groups, " " $3 " ")'
}

# CPU seconds that these processes have used.
server_cpu() { # [member]
  server_stat "$@" | awk -v hz="$(getconf CLK_TCK)" \
    '{ ticks += $12 + $13 } END { printf "%.2f", ticks / hz }'
}

# The ids of the server's processes.
server_processes() {
  { cat /proc/[0-9]*/stat 2>/dev/null || true; } | sed 's/ (.*) / /' |
    awk -v groups=" ${groups[*]} " 'index(groups, " " $4 " ") { print $1 }'
}

# A line for each of their threads: its file in /proc, and its context switches so far.
thread_switches() {
  local process
  for process in $(server_processes); do
    grep -sH ctxt_switches /proc/"$process"/task/*/status || true
  done | awk -F : '{ sum[$1] += $3 } END { for (thread in sum) print thread, sum[thread] }'
}

# Context switches since an output of thread_switches. Linux does not show those of threads that have ended.
switches_since() { # output
  awk 'NR == FNR { before[$1] = $2; next } { sum += $2 - before[$1] } END { print sum + 0 }' \
    <(echo "$1") <(thread_switches)
}

# Bytes of memory that they have resident.
server_memory() { # [member]
  server_stat "$@" | awk -v page="$(getconf PAGESIZE)" '{ pages += $22 } END { printf "%.0f", pages * page }'
}

# The same without the pages of mapped files, which the kernel can take back.
server_anonymous_memory() {
  local process
  for process in $(server_processes); do grep -s RssAnon "/proc/$process/status" || true; done |
    awk '{ kib += $2 } END { printf "%.0f", kib * 1024 }'
}

# Bytes on the disk of a server's data.
server_disk() { # name
  # Files are deleted while they are measured, which is no failure.
  { du -sk "$WORK/data-$1" 2>/dev/null || true; } | awk '{ printf "%.0f", $1 * 1024 }'
}

# A figure of a result; with a group, the one in it.
value() { # file field group
  if [ $# = 3 ]; then
    sed -n "s/.*\"$3\": {\([^}]*\)}.*/\1/p" "$1" | sed -n "s/.*\"$2\": \([-0-9.E]*\).*/\1/p"
  else
    sed -n "s/.*\"$2\": \([-0-9.E]*\).*/\1/p" "$1"
  fi
}

megabytes() { # bytes
  awk -v bytes="$1" 'BEGIN { printf "%d", bytes / 1e6 }'
}

# A ratio for a table, with more digits if it is small. An empty argument gives an empty cell.
ratio() { # number
  if [ -n "$1" ]; then awk -v r="$1" 'BEGIN { printf (r < 0.01 ? "%.4f" : r < 0.1 ? "%.3f" : "%.2f"), r }'; fi
}

# The head of a table in which each column but the first is followed by its ratio to the first.
ratio_heads() { # head-of-the-labels column...
  local column heads="| $1 | $2 |" rule='|---|--:|'
  for column in "${@:3}"; do heads+=" $column | ratio |" rule+='--:|--:|'; done
  printf '%s\n' "$heads" "$rule"
}

machine() {
  echo "$(nproc) processors,${CPUS:+ $CPUS for each member,} $(uname -sr), $(stat -f -c %T "$WORK")"
}
