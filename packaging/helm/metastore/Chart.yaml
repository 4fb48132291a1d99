apiVersion: v2
name: metastore
description: A replicated, strongly consistent key-value store that answers the etcd v3 API.
type: application
# packaging/release sets both versions to that of the build.
version: 0.10.0-SNAPSHOT
appVersion: 0.10.0-SNAPSHOT
kubeVersion: '>=1.27.0-0'
keywords: [etcd, key-value, raft]
