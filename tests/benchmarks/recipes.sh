#!/usr/bin/env bash
# Measures puts, locks and a counter of MetaStore, of ZooKeeper with Curator, and of Hazelcast's CP subsystem, and prints
# a Markdown table. Each product runs three members in one JVM, on loopback. Build the distribution first.
#
#   tests/benchmarks/recipes.sh > table.md
#
# Settings from the environment:
#   LOADS      basic, or queue for a work queue instead, without Hazelcast (basic)
#   PRODUCTS   the columns (ZooKeeper Hazelcast MetaStore)
#   ROUNDS     runs of each product; the table has their medians (2)
#   WARM_UP    seconds of load before the measurement (30)
#   MEASURED   seconds of each load (6)
#   OPTIONS    file with options for the JVM of each product, such as conf/jvm.options (none)
#   PORT       first of nine free ports (26710)
#   LIB        the folder lib of a MetaStore distribution (that of this build)
set -euo pipefail
export LC_ALL=C
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/benchmarks/figures.sh
. "$here/figures.sh"

refuse() {
  echo "$*" >&2
  exit 2
}

case ${LOADS:=basic} in
  basic) : "${PRODUCTS:=ZooKeeper Hazelcast MetaStore}" ;;
  queue) : "${PRODUCTS:=ZooKeeper MetaStore}" ;;
  *) refuse "LOADS must be basic or queue, not '$LOADS'" ;;
esac
read -r -a products <<<"$PRODUCTS"
for product in "${products[@]}"; do
  [[ $product =~ ^(ZooKeeper|Hazelcast|MetaStore)$ ]] || refuse "PRODUCTS has ZooKeeper, Hazelcast or MetaStore, not '$product'"
done
: "${ROUNDS:=2}" "${WARM_UP:=30}" "${MEASURED:=6}" "${PORT:=26710}"
for setting in ROUNDS WARM_UP MEASURED PORT; do
  [[ ${!setting} =~ ^[1-9][0-9]*$ ]] || refuse "$setting must be a positive number, not '${!setting}'"
done
[[ -z ${OPTIONS:-} || -f $OPTIONS ]] || refuse "OPTIONS must be a file, not '$OPTIONS'"
built=("$here"/../../metastore-app/target/metastore-*/lib)
lib=${LIB:-${built[-1]}}
[[ -d $lib ]] || refuse "$lib is missing: run ./mvnw -DskipTests package, or set LIB"

target=$here/recipes/target
tools=${JAVA_HOME:+$JAVA_HOME/bin/}
peers="$target/dependency/*"
# No product logs.
ours=$(find "$lib/" -name '*.jar' ! -name 'logback-*' | paste -sd: -)
if [[ $here/recipes/pom.xml -nt $target/dependency ]]; then
  rm -rf "$target"
  "$here/../../mvnw" --batch-mode --quiet -f "$here/recipes/pom.xml" dependency:copy-dependencies \
    -DincludeScope=runtime -DexcludeGroupIds=ch.qos.logback >&2
fi
# Not in the temporary folder, which may be in memory.
work=$(mktemp -d "$target/run.XXXXXX")
trap 'rm -rf "$work"' EXIT
figures=$work/figures.tsv
"${tools}javac" -proc:none -d "$work/classes" -cp "$ours:$peers" "$here"/recipes/src/test/java/recipes/*.java

for ((round = 1; round <= ROUNDS; round++)); do
  for product in "${products[@]}"; do
    if [[ $product == MetaStore ]]; then jars=$ours; else jars=$peers; fi
    "${tools}java" ${OPTIONS:+"@$OPTIONS"} -Xmx2g --enable-native-access=ALL-UNNAMED -cp "$work/classes:$jars" \
      recipes.Comparison "$product" "$work/data" "$PORT" "$WARM_UP" "$MEASURED" "$LOADS" >"$work/output"
    rm -rf "$work/data"
    while IFS=$'\t' read -r figure value; do
      record "$product" all "$round" "$figure" "$value"
    done <"$work/output"
  done
done

echo "| figure |$(printf ' %s |' "${products[@]}")"
echo "|---|$(printf -- '--:|%.0s' "${products[@]}")"
while IFS=$'\t' read -r figure _; do
  printf '| %s |' "$figure"
  for product in "${products[@]}"; do
    printf ' %s |' "$(median_of 0 "$product" all "$figure")"
  done
  echo
done <"$work/output"
