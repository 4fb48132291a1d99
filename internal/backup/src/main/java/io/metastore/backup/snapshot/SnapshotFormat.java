package io.metastore.backup.snapshot;

/** Formats of snapshot files. */
public enum SnapshotFormat {
  /** MetaStore's own: compressed records, or the files of a checkpoint. */
  METASTORE,
  /** That of etcd's tools: a bbolt file. */
  ETCD
}
