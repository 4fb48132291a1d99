# Settings of metastore.service. The keys are the flags of metastore-serve(1).
# After a change: systemctl restart metastore

data-dir: /var/lib/metastore/data

# Keeps the history of one day. Without compaction, the store grows with every write.
auto-compaction-mode: periodic
auto-compaction-retention: 24h

# Only this machine can connect. Set up TLS before you listen on other addresses.
listen-client-urls: http://127.0.0.1:2379
listen-peer-urls: http://127.0.0.1:2380

# A member of a cluster. Set these before the first start on an empty data directory.
# name: a
# initial-advertise-peer-urls: https://a.example.org:2380
# initial-cluster: a=https://a.example.org:2380,b=https://b.example.org:2380,c=https://c.example.org:2380

# snapshot-dir: /var/lib/metastore/snapshots
# memory-limit: 2.5GiB
