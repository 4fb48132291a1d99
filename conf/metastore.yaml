# Settings of a member: metastore serve --config-file conf/metastore.yaml
#
# The keys are the names of the flags, which metastore serve --help lists. Flags and environment variables
# (METASTORE_DATA_DIR, or etcd's ETCD_DATA_DIR) take precedence over this file. The values in the comments
# are the defaults.

# name: default
# data-dir: default.metastore          # <name>.metastore

# listen-client-urls: http://127.0.0.1:2379
# advertise-client-urls: http://127.0.0.1:2379   # the listen URLs
# listen-peer-urls: http://127.0.0.1:2380

# initial-advertise-peer-urls: http://127.0.0.1:2380   # the listen URLs
# initial-cluster: default=http://127.0.0.1:2380       # this member alone
# initial-cluster-token: etcd-cluster
# initial-cluster-state: new

# storage: rocksdb                     # or memory, or the engine of a plug-in
# plugins-dir: plugins                 # beside lib/

# auto-compaction-mode: periodic
# auto-compaction-retention: 0         # keeps all history; or a time such as 24h

# memory-limit: 2.5GiB                 # for the whole process; less in a smaller container

# log-level: info                      # debug, info, warn, error
# log-format: console                  # or json
# audit-log:                           # none; or a file for logins, refusals and administration
