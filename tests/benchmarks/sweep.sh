#!/usr/bin/env bash
# Times each feature through each interface that offers it, beside etcd, and prints a Markdown table with the worst
# ratios first. It takes about four minutes, and needs etcd 3.7 and etcdctl on the PATH. Build the distribution first.
#
#   tests/benchmarks/sweep.sh > table.md
#   ROWS='^grpc: lock' ROUNDS=9 MEASURED=1000 tests/benchmarks/sweep.sh
#
# A row is named INTERFACE: FEATURE. The interfaces are grpc, gateway, rest, cli, remote and embedded, and the files
# sweep/src/test/java/sweep/*Rows.java have the features. A figure is the time of the load divided by its steps.
# For rest, etcd is called through its gateway. The embedded store is one member of this build, and has no ratio.
#
# Settings from the environment, beside those of servers.sh:
#   SERVERS   the columns. The ratios are to the first, and the last one sorts the rows (etcd rocksdb)
#   ROWS      a regular expression that selects rows by their names (all rows)
#   MEMBERS   members of each server (3)
#   TARGET    the members that get the requests: all, leader or follower (all). With all, a command gets a follower
#   ROUNDS    measurements of each row; the table has their medians (3)
#   MEASURED  milliseconds for which a measurement repeats its step (70)
#   WARM_UP   seconds of heavy load on each server but etcd, before the first row (30)
#   LIB       the folder lib of the distribution for the Java rows (that of this build)
set -euo pipefail
export LC_ALL=C
here=$(cd "$(dirname "$0")" && pwd)
: "${MEMBERS:=3}" "${TARGET:=all}" "${ROUNDS:=3}" "${MEASURED:=70}" "${WARM_UP:=30}"
# shellcheck source=tests/benchmarks/servers.sh
. "$here/servers.sh"
# shellcheck source=tests/benchmarks/clusters.sh
. "$here/clusters.sh"

for setting in MEMBERS ROUNDS MEASURED WARM_UP; do
  [[ ${!setting} =~ ^[1-9][0-9]*$ ]] || refuse "$setting must be a positive number, not '${!setting}'"
done
[[ $TARGET =~ ^(all|leader|follower)$ ]] || refuse "TARGET must be all, leader or follower, not '$TARGET'"
[[ -z $TLS ]] || refuse "TLS is not supported"
read -r -a servers <<<"${SERVERS:-etcd rocksdb}"
for server in "${servers[@]}"; do
  command=SERVER_$server
  [[ $server =~ ^[A-Za-z0-9]+$ && -n ${!command-} ]] || refuse "SERVERS has no server '$server'"
done
built=("$root"/metastore-app/target/metastore-*/lib)
lib=${LIB:-${built[-1]}}
[[ -d $lib ]] || refuse "$lib is missing: run ./mvnw -DskipTests package, or set LIB"

# The clients log nothing.
jars=$(find "$lib/" -name '*.jar' ! -name 'logback-*' | paste -sd: -)
tools=${JAVA_HOME:+$JAVA_HOME/bin/}
"${tools}javac" -proc:none -d "$WORK/classes" -cp "$jars" "$here"/sweep/src/test/java/sweep/*.java

trap 'for server in "${!clusters[@]}"; do end_cluster "$server"; done; rm -rf "$WORK/files"' EXIT
mkdir -p "$WORK/files"
subjects=()
for server in "${servers[@]}"; do
  end_cluster "$server"
  for m in $(members); do launch_member "$server" "$m"; done
  await_cluster "$server"
  if [[ $server != etcd ]]; then
    measure "$results/warm-up-$server.json" mix --gets 1 --puts 2 --clients 12 --conns 6 --key-space 300 --prefill \
      --warmup 0s --give-up 60s --duration "${WARM_UP}s"
    check_start_cache "$server"
  fi
  # The leader comes last, so that a client that uses one endpoint gets a follower on each server.
  asked=$(targets) leads=$(leader)
  [[ $TARGET != all ]] || asked="$(grep -vx "$leads" <<<"$asked" || true) $leads"
  command=SERVER_$server
  client=${!command%% serve*}
  # shellcheck disable=SC2086  # the members are meant to be split into words
  subjects+=("$server" "$(endpoints $asked)" "$client")
done

# With a server's options, the JVM compiles the clients sooner. They are on the class path.
sed 's/^--enable-native-access=.*/--enable-native-access=ALL-UNNAMED/' "$root/conf/jvm.options" >"$WORK/jvm.options"
"${tools}java" "@$WORK/jvm.options" -Xlog:disable -Dslf4j.internal.verbosity=error -Dhttp.maxConnections=32 \
  -cp "$WORK/classes:$jars" sweep.Sweep "$WORK/files" "${ROWS:-}" "$ROUNDS" "$MEASURED" "${subjects[@]}" >"$figures"

ratio_heads 'ms for each step' "${servers[@]}"
cut -f 2 "$figures" | sort -u | while read -r row; do
  time=$(median_of 3 "${servers[0]}" "$row" ms) times=''
  line="| $row | $time |"
  for server in "${servers[@]:1}"; do
    time=$(median_of 3 "$server" "$row" ms) times=$(median_of 2 "$server" "$row" ms "${servers[0]}")
    line+=" $time | $times |"
  done
  printf '%s\t%s\t%s\n' "${times:--1}" "$time" "$line"
done | sort -t $'\t' -k 1,1gr -k 2,2gr | cut -f 3
