#!/bin/sh
# Moves a running etcd cluster into a new MetaStore cluster, with all revisions and leases.
set -eu

etcd=${ETCD:-http://127.0.0.1:2379}
metastore=${METASTORE:-http://127.0.0.1:12379}

# Copies everything and compares both clusters. The clients go on with etcd.
metastore migrate --from="$etcd" --to="$metastore" --verify

# From here on etcd refuses changes, until the clients use the new cluster.
metastore migrate --from="$etcd" --to="$metastore" --cut-over
