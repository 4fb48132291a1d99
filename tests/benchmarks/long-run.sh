#!/usr/bin/env bash
# Fills a member with far more data than it has memory, and adds two members. Then they get updates, gets, lists, watches
# and compactions. Meanwhile a follower loses its disk, the leader is killed, and a backup is saved. At the end the members
# must have the same hash, and a member that is restored from the backup must have the hash of the backup's time.
#
#   tests/benchmarks/long-run.sh > table.md
#
# Settings from the environment, besides those of tests/benchmarks/servers.sh:
#   METASTORE   the program (bin/metastore)
#   KEYS        a multiple of 1000 (4000000)
#   VALUE_SIZE  bytes, which compress to half (4096)
#   MEMORY_MIB  the memory limit of each member (1024)
#   CGROUP      the folder of a control group with the memory controller. Each member then gets a group in it, and the
#               kernel enforces the limit, page cache included (none)
#   RATE        updates per second, and as many gets, of random keys at random times (200)
#   DURATION    seconds of the loads (3600)
#   ROUND       seconds of each sample of latencies (20)
#   START_SECONDS_MAX  longest wait for a member or a hash (1800)
#
# It needs curl, and free disk space of three times the size of the values. WORK/results gets the samples and their plot.
# After a failure the data stays in WORK.
#
# KEYS=1000 DURATION=12 ROUND=1 tries it in two minutes.
set -euo pipefail
shopt -s inherit_errexit
export LC_NUMERIC=C
MEMBERS=3 TLS=0
: "${START_SECONDS_MAX:=1800}"
# shellcheck source=tests/benchmarks/servers.sh
. "$(dirname "$0")/servers.sh"
# shellcheck source=tests/benchmarks/generator.sh
. "$(dirname "$0")/generator.sh"
# shellcheck source=tests/benchmarks/long-run-loads.sh
. "$(dirname "$0")/long-run-loads.sh"
: "${METASTORE:=$root/bin/metastore}" "${KEYS:=4000000}" "${VALUE_SIZE:=4096}" "${MEMORY_MIB:=1024}" "${CGROUP:=}"
: "${RATE:=200}" "${DURATION:=3600}" "${ROUND:=20}"

read -ra program <<<"$METASTORE"
SERVER_rocksdb="$METASTORE serve --memory-limit ${MEMORY_MIB}MiB"
keys="--key-space $KEYS --val-size $VALUE_SIZE --compressible"
data=$WORK/data-rocksdb backup=$WORK/backup.snapshot

check_settings() {
  local name free needed
  for name in KEYS VALUE_SIZE MEMORY_MIB RATE DURATION ROUND; do
    [[ ${!name} =~ ^[1-9][0-9]{0,9}$ ]] || refuse "$name must be a whole number above 0, not '${!name}'"
  done
  ((KEYS % 1000 == 0)) || refuse "KEYS must be a multiple of 1000, not $KEYS"
  command -v curl >/dev/null || refuse "this script needs curl"
  [[ -z $CGROUP || -w $CGROUP/cgroup.procs ]] || refuse "CGROUP must be a control group that you may change, not '$CGROUP'"
  [[ ! -e $data && ! -e $backup ]] || refuse "$WORK has the data of an earlier run: delete it, or set WORK"
  free=$(df -Pk "$WORK" | awk 'NR == 2 { printf "%.0f", $4 * 1024 }') needed=$((3 * KEYS * VALUE_SIZE))
  ((free >= needed)) ||
    refuse "$WORK has $(megabytes "$free") MB free, but the run needs $(megabytes "$needed") MB: lower KEYS, or set WORK"
}

fail() {
  say "FAILED: $*"
  exit 1
}

end_run() {
  stop_loads
  stop KILL
  rm -f "$WORK"/group-*
  if [ -n "$CGROUP" ]; then rmdir "$CGROUP/long-run-$$"-m* || true; fi
}

launch_with_limit() { # member
  local group=$CGROUP/long-run-$$-m$1 limit=memory.max
  launch rocksdb "$1"
  echo "${groups[$1]}" >"$WORK/group-$1"
  [ -n "$CGROUP" ] || return 0
  mkdir -p "$group"
  [ -f "$group/$limit" ] || limit=memory.limit_in_bytes
  echo $((MEMORY_MIB << 20)) >"$group/$limit"
  echo "${groups[$1]}" >"$group/cgroup.procs"
}

# Runs a step, and records its beginning and its duration.
timed() { # name command...
  local from=$SECONDS
  say "$SECONDS s: $1"
  "${@:2}"
  sample step "$1" $((SECONDS - from)) "$from"
}

# The first number of a name in the answer of a member. It asks again, because a new cluster refuses some changes at first.
answer() { # field path json [member]
  local file=$WORK/answer.json
  curl -s --fail-with-body --noproxy '*' --max-time "$START_SECONDS_MAX" --retry 6 --retry-all-errors \
    -o "$file" -d "$3" "$(endpoints "${4:-1}")/v3/$2" || true
  [[ $(<"$file") =~ \"$1\":\"?([0-9]+) ]] || fail "$2 has no $1: $(<"$file")"
  rm "$file"
  echo "${BASH_REMATCH[1]}"
}

revision() { answer revision kv/range '{"key":"AA=="}' "${1:-1}"; }

hash_at() { # revision [member]
  # A linearizable read waits until the member has the revision.
  revision "${2:-1}" >/dev/null
  answer hash maintenance/hashkv "{\"revision\":\"$1\"}" "${2:-1}"
}

fill_store() {
  # shellcheck disable=SC2086  # the options are meant to be split into words
  AT=1 measure "$results/fill.json" txn $keys --txn-ops 100 --txn-gets 0 --sequential-keys \
    --total $((KEYS / 100)) --warmup 0s --give-up 60s --clients 8
}

# Compacts the history up to the revision of the last call.
compact() {
  local now
  now=$(revision)
  ((now > kept_from)) || return 0
  post kv/compaction "{\"revision\":\"$kept_from\"}" >/dev/null || fail "no compaction at revision $kept_from"
  kept_from=$now
}

launch_into_cluster() { # member
  SERVER_rocksdb="$SERVER_rocksdb --initial-cluster-state existing" launch_with_limit "$1"
  await_member rocksdb "$1"
}

add_member() { # member
  local MEMBERS=$1 id
  id=$(answer ID cluster/member/add "{\"peerURLs\":[\"$(peer_url "$1")\"],\"isLearner\":true}")
  launch_into_cluster "$1"
  answer ID cluster/member/promote "{\"ID\":\"$id\"}" >/dev/null
}

grow_cluster() {
  add_member 2
  add_member 3
}

await_leader() {
  local end=$((SECONDS + START_SECONDS_MAX))
  until (leader); do
    ((SECONDS < end)) || fail 'the members elect no leader'
    sleep 1
  done
}

lose_disk() {
  local member
  member=$(await_leader)
  member=$((member % MEMBERS + 1))
  load_all_but "$member"
  kill_member "$member"
  rm -rf "$data/m$member"
  timed 'lost disk' launch_into_cluster "$member"
  load_all
}

kill_leader() {
  local member=0
  until [ "$member" = "$(await_leader)" ]; do
    member=$(await_leader)
    load_all_but "$member"
  done
  kill_member "$member"
  timed 'killed leader' launch_into_cluster "$member"
  load_all
}

# A hash depends on the last compaction. So the next compaction waits until the backup has surely begun.
start_backup() {
  saved=$(revision)
  saved_hash=$(timed hash hash_at "$saved")
  timed backup timeout --foreground 4h "${program[@]}" snapshot save "$backup" --endpoints "$(endpoints 1)" >&2 &
  saving=$!
  timeout 60 tail --pid="$saving" --follow /dev/null || true
}

# The time has twelve parts, and each ends with a compaction.
run_schedule() {
  local part
  kept_from=$(revision)
  for part in {1..12}; do
    while ((SECONDS - began < DURATION * part / 12)); do
      require_members
      require_loads
      sleep 1
    done
    compact
    case $part in
      1) lose_disk ;;
      4) kill_leader ;;
      5) start_backup ;;
    esac
  done
}

require_members() {
  local m
  for m in $(members); do alive "$m" || fail "member $m has ended, see $WORK/server-rocksdb-m$m.log"; done
}

require_hash() { # hash revision member
  local own
  own=$(hash_at "$2" "$3")
  [ "$own" = "$1" ] || fail "member $3 has the hash $own at revision $2, instead of $1"
}

compare_members() {
  local last hash
  last=$(revision)
  hash=$(hash_at "$last")
  require_hash "$hash" "$last" 2
  require_hash "$hash" "$last" 3
}

restore_backup() {
  local count MEMBERS=1
  stop KILL
  rm -rf "$data"
  timed restore "${program[@]}" snapshot restore "$backup" --keep-revision --name m1 --data-dir "$data/m1" \
    --initial-cluster "m1=$(peer_url 1)" --initial-advertise-peer-urls "$(peer_url 1)" >&2
  launch_with_limit 1
  await_member rocksdb 1
  require_hash "$saved_hash" "$saved" 1
  count=$(answer count kv/range \
    "{\"key\":\"$(printf bench/0 | base64)\",\"range_end\":\"$(printf bench/: | base64)\",\"count_only\":true}")
  [ "$count" = "$KEYS" ] || fail "the restored member has $count keys instead of $KEYS"
}

check_settings
say "results go to $results"
trap end_run EXIT
: >"$samples"
MEMBERS=1 launch_with_limit 1
await_member rocksdb 1
start_sampling
timed fill fill_store
timed growth grow_cluster
began=$SECONDS
start_loads
timed loads run_schedule
require_loads
stop_loads
wait "$saving" || fail 'the backup was not saved'
compare_members
restore_backup
stop KILL
rm -rf "$data" "$backup"
"$(dirname "$0")/long-run-report.sh" plot "$samples" >"$results/long-run.svg"
echo "$(machine). $KEYS keys of $VALUE_SIZE bytes, and $MEMORY_MIB MiB for each member. All hashes agree."
echo
"$(dirname "$0")/long-run-report.sh" tables "$samples"
