package io.metastore.app.cluster;

import java.util.List;

/**
 * Work that a power cut interrupts, with the points at which it does. A point has the patterns of
 * {@link PowerTrap#set}, or is {@link #END}.
 */
enum PowerPhase {
  FIRST_START(
      "rename */raft-meta.tmp",
      "rename data/identity.tmp",
      "sync data/store/ENGINE.new",
      "sync data/store/MANIFEST-*",
      "rename data/store/ENGINE.new",
      "rename data/store/ENGINE.new, rename data/store/ENGINE.new",
      "sync */log_inprogress_0",
      "sync data/log-mark"),
  RESTART(
      "sync data/store/MANIFEST-*",
      "rename data/store/*.dbtmp, sync data/store",
      "sync */log_inprogress_*",
      "rename */raft-meta.tmp, sync */current",
      "rename */log_inprogress_*, sync */current"),
  WRITES("sync */log_inprogress_*", PowerPhase.END),
  FLUSH(
      "sync data/store/*.blob",
      "sync data/store/*.sst",
      "sync data/store/*.sst, sync data/store/MANIFEST-*",
      "rename data/store/FLUSHED.new",
      "rename data/store/FLUSHED.new, sync data/store"),
  PURGE(
      "unlink */log_0-*",
      "unlink */log_0-*, unlink */log_*-*",
      "unlink */log_0-*, unlink */log_*-*, sync *"),
  INSTALLATION(
      "sync data/incoming/*.blob",
      "sync data/incoming/*.sst",
      "rename data/store-2/ENGINE.new",
      "rename data/current-store.tmp",
      "rename data/current-store.tmp, sync data",
      "rename data/current-store.tmp, unlink */log_*",
      "rename data/current-store.tmp, unlink data/store/*"),
  REPAIR(
      "sync data/incoming/*.sst",
      "rename data/current-store.tmp",
      "rename data/current-store.tmp, sync data",
      "rename data/store"),
  RESTORE(
      "rename data/unfinished-restore.tmp",
      "sync data/temporary/*.sst",
      "rename data/temporary/store, sync data",
      "rename data/identity.tmp",
      "unlink data/unfinished-restore",
      PowerPhase.END),
  BACKUP("sync backups/*.part", "rename backups/*.part, sync backups", PowerPhase.END),
  SCHEDULE(
      "link data/backup-checkpoint-*",
      "sync backups/*.part",
      "rename backups/*.part, sync backups",
      "unlink backups/*.snapshot, *"),
  ARCHIVE("sync backups/*.part", "rename backups/*.part, sync backups/*");

  /** The moment after a client was told of its success. */
  static final String END = "end";

  @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
  private final List<String> points;

  PowerPhase(String... points) {
    this.points = List.of(points);
  }

  List<String> points() {
    return points;
  }

  /** Brings a new cluster into this phase, and cuts its power. */
  void run(PowerCluster cluster) throws Exception {
    switch (this) {
      case FIRST_START -> new PowerStorePhases(cluster).firstStart();
      case RESTART -> new PowerStorePhases(cluster).restart();
      case WRITES -> new PowerStorePhases(cluster).writes();
      case FLUSH -> new PowerStorePhases(cluster).flush();
      case PURGE -> new PowerStorePhases(cluster).purge();
      case INSTALLATION -> new PowerStorePhases(cluster).installation();
      case REPAIR -> new PowerStorePhases(cluster).repair();
      case RESTORE -> new PowerBackupPhases(cluster).restore();
      case BACKUP -> new PowerBackupPhases(cluster).backup();
      case SCHEDULE -> new PowerBackupPhases(cluster).schedule();
      case ARCHIVE -> new PowerBackupPhases(cluster).archive();
    }
  }
}
