#!/bin/sh
# Moves a running MetaStore cluster into a new etcd with one member, with all revisions and leases.
set -eu

metastore=${METASTORE:-http://127.0.0.1:12379}
data=${DATA:-/var/lib/etcd}
client=${CLIENT:-http://127.0.0.1:2379}
peer=${PEER:-http://127.0.0.1:2380}

fail() {
  echo "to-etcd.sh: $1" >&2
  exit 1
}

for tool in metastore etcd etcdctl; do
  command -v "$tool" > /dev/null || fail "$tool is not on the PATH"
done
case $(etcd --version) in
  *MetaStore*) fail "$(command -v etcd) is MetaStore: put the real etcd first on the PATH" ;;
  *'etcd Version: 3.'[45].*) restorer=etcdctl ;;
  *) restorer=etcdutl ;;
esac
"$restorer" snapshot restore --help 2>&1 | grep -q -e '--data-dir' \
  || fail "this etcd needs the $restorer of its release on the PATH"
[ ! -e "$data/member/identity" ] || fail "$data has a member of MetaStore: set DATA to another directory"
# MetaStore leaves a text in the place of etcd's database.
[ ! -e "$data/member" ] || head -c 40 "$data/member/snap/db" 2> /dev/null | grep -q '^This is not a database' \
  || fail "$data has the data of an etcd: move it away, or set DATA"
! etcdctl --endpoints="$client" endpoint status > /dev/null 2>&1 \
  || fail "a server answers at $client: stop it, or set CLIENT"
[ -d "$data" ] || (umask 077 && mkdir -p "$data")
touch "$data.log" "$data.pid"
work=$(mktemp -d "$data/restore.XXXXXX")

finish() {
  status=$?
  rm -r "$work"
  [ "$status" = 0 ] || echo "to-etcd.sh: MetaStore may still refuse changes. To go on with it, stop" \
    "the new etcd if it runs, and run: metastore migrate --from=$metastore --unfence" >&2
}
trap finish EXIT
trap 'exit 1' HUP INT TERM

# From here on MetaStore refuses changes, until the clients use etcd.
metastore migrate --from="$metastore" --fence

metastore snapshot save --endpoints="$metastore" --format=etcd "$work/snapshot.db"
"$restorer" snapshot restore "$work/snapshot.db" --data-dir="$work/data" --name=etcd \
  --initial-cluster="etcd=$peer" --initial-advertise-peer-urls="$peer"
[ ! -e "$data/member" ] || mv "$data/member" "$work/placeholder"
mv "$work/data/member" "$data"

etcd --name=etcd --data-dir="$data" --listen-client-urls="$client" \
  --advertise-client-urls="$client" --listen-peer-urls="$peer" > "$data.log" 2>&1 &
echo $! > "$data.pid"

# The snapshot has the alarm that makes MetaStore refuse changes.
until answer=$(etcdctl --endpoints="$client" alarm disarm 2>&1); do
  kill -0 "$(cat "$data.pid")" 2> /dev/null || fail "etcd has ended: see $data.log"
  case $answer in
    *'user name'* | *'permission denied'* | *'authentication failed'*)
      fail "etcd runs, and takes changes after: etcdctl --endpoints=$client --user=root alarm disarm"
      ;;
  esac
  sleep 0.5
done
echo "etcd takes changes. Clients must use $client now."
