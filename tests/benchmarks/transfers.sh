#!/usr/bin/env bash
# Measures transfers between accounts with MetaStore's transact, and with the STM of etcd's Go client, and prints a
# Markdown table. Each column is a client and its servers. Build the distribution first. The client go needs Go.
#
#   tests/benchmarks/transfers.sh > table.md
#
# Settings from the environment, beside those of servers.sh:
#   COLUMNS_OF  the columns, each as CLIENT-SERVER (go-etcd java-rocksdb). The clients are go, java and former
#   LOADS       the rows (spread spread-together hot hot-together):
#                 spread         a transfer among 4 of 1000 keys
#                 hot            a transfer between the same 2 keys
#                 ...-together   the same, with one request for all reads
#                 update-spread  an update of 1 of 1000 keys; not for go
#                 update-hot     an update of the same key; not for go
#   MEMBERS     members of each server (3)
#   CLIENTS     concurrent callers, in one program (32)
#   ROUNDS      runs of each column; the table has their medians (3)
#   WARM_UP     seconds of the first load before the measurement (18)
#   MEASURED    seconds of each load (4)
#   OPTIONS     file with options for the JVM of the client, such as conf/jvm.options (none)
#   LIB         the folder lib of the distribution whose client is java (that of this build)
#   FORMER_LIB  the same for the client former, to compare the updates of two releases
set -euo pipefail
export LC_ALL=C
here=$(cd "$(dirname "$0")" && pwd)
: "${MEMBERS:=3}" "${CLIENTS:=32}" "${ROUNDS:=3}" "${WARM_UP:=18}" "${MEASURED:=4}"
# shellcheck source=tests/benchmarks/servers.sh
. "$here/servers.sh"

for setting in CLIENTS ROUNDS WARM_UP MEASURED; do
  [[ ${!setting} =~ ^[1-9][0-9]*$ ]] || refuse "$setting must be a positive number, not '${!setting}'"
done
[[ -z $TLS ]] || refuse "TLS is not supported"
read -r -a columns <<<"${COLUMNS_OF:-go-etcd java-rocksdb}"
read -r -a loads <<<"${LOADS:-spread spread-together hot hot-together}"
for load in "${loads[@]}"; do
  [[ $load =~ ^((spread|hot)(-together)?|update-(spread|hot))$ ]] || refuse "LOADS has no load '$load'"
  [[ $load != update-* || " ${columns[*]}" != *" go-"* ]] || refuse "the client go has no load $load: set COLUMNS_OF"
done
built=("$root"/metastore-app/target/metastore-*/lib)
lib=${LIB:-${built[-1]}}
[[ -d $lib ]] || refuse "$lib is missing: run ./mvnw -DskipTests package, or set LIB"
for column in "${columns[@]}"; do
  server=SERVER_${column#*-}
  [[ $column =~ ^(go|java|former)-[a-z0-9]+$ && -n ${!server-} ]] || refuse "COLUMNS_OF has no column '$column'"
  [[ $column != former-* || -d ${FORMER_LIB:-} ]] || refuse "the client former needs FORMER_LIB, a folder"
done

# The client logs nothing.
jars() { find "$1/" -name '*.jar' ! -name 'logback-*' | paste -sd: -; }

tools=${JAVA_HOME:+$JAVA_HOME/bin/}
"${tools}javac" -proc:none -d "$WORK/classes" -cp "$(jars "$lib")" "$here"/transfers/src/test/java/transfers/*.java
[[ " ${columns[*]}" != *" go-"* ]] || go build -C "$here/transfers/stm" -o "$WORK/stm" .

client() { # name argument...
  local from=$lib
  if [[ $1 == go ]]; then
    "$WORK/stm" "${@:2}"
    return
  fi
  [[ $1 != former ]] || from=$FORMER_LIB
  "${tools}java" ${OPTIONS:+"@$OPTIONS"} --enable-native-access=ALL-UNNAMED -cp "$WORK/classes:$(jars "$from")" \
    transfers.Loads "${@:2}"
}

: >"$figures"
for ((round = 1; round <= ROUNDS; round++)); do
  for column in "${columns[@]}"; do
    start_empty "${column#*-}"
    # shellcheck disable=SC2046  # the members are meant to be split into words
    client "${column%%-*}" "$(endpoints $(members))" "$CLIENTS" "$WARM_UP" "$MEASURED" "${loads[@]}" >"$WORK/output"
    stop KILL
    rm -rf "$WORK/data-${column#*-}"
    while IFS=$'\t' read -r load rate; do
      record "$column" "$load" "$round" rate "$rate"
    done <"$WORK/output"
  done
done

ratio_heads 'calls per s' "${columns[@]}"
for load in "${loads[@]}"; do
  printf '| %s | %s |' "$load" "$(median_of 0 "${columns[0]}" "$load" rate)"
  for column in "${columns[@]:1}"; do
    printf ' %s | %s |' "$(median_of 0 "$column" "$load" rate)" "$(median_of 2 "$column" "$load" rate "${columns[0]}")"
  done
  echo
done
