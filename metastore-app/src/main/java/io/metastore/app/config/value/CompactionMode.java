package io.metastore.app.config.value;

/** Unit of {@code --auto-compaction-retention}. */
public enum CompactionMode {
  /** Time. */
  PERIODIC,
  /** Revisions. */
  REVISION
}
