/** Files that hold a store: backups in MetaStore's format and in etcd's, and archives. */
// The qualified exports name modules that are built after this one.
@SuppressWarnings("module")
module io.metastore.backup {
  requires transitive io.metastore.protocol;
  requires com.fasterxml.jackson.core;
  requires static org.jspecify;
  requires org.slf4j;

  exports io.metastore.backup to
      io.metastore.app,
      io.metastore.core,
      io.metastore.raft,
      io.metastore.tools;
  exports io.metastore.backup.archive to
      io.metastore.app,
      io.metastore.core,
      io.metastore.raft,
      io.metastore.tools;
  exports io.metastore.backup.checkpoint to
      io.metastore.core,
      io.metastore.raft;
  exports io.metastore.backup.etcd to
      io.metastore.app,
      io.metastore.core,
      io.metastore.raft;
  exports io.metastore.backup.file to
      io.metastore.app,
      io.metastore.core,
      io.metastore.raft,
      io.metastore.tools;
  exports io.metastore.backup.snapshot to
      io.metastore.app,
      io.metastore.raft,
      io.metastore.tools;
  exports io.metastore.backup.location to
      io.metastore.app,
      io.metastore.core,
      io.metastore.raft,
      io.metastore.tools;

  uses io.metastore.api.destination.BackupTargetProvider;
}
