/**
 * The replicated state machine: MVCC over an ordered storage engine, with etcd's messages as its
 * interface.
 */
// The qualified exports name modules that are built after this one.
@SuppressWarnings("module")
module io.metastore.core {
  requires transitive com.google.protobuf;
  requires transitive io.metastore.api;
  requires transitive io.metastore.protocol;
  requires io.metastore.backup;
  requires static org.jspecify;
  requires org.lz4.java;
  requires org.slf4j;

  exports io.metastore.core to
      io.metastore.app,
      io.metastore.raft;
  exports io.metastore.core.apply to
      io.metastore.raft;
  exports io.metastore.core.auth to
      io.metastore.app,
      io.metastore.raft;
  exports io.metastore.core.auth.token to
      io.metastore.app,
      io.metastore.raft;
  exports io.metastore.core.backup.send to
      io.metastore.app,
      io.metastore.raft;
  exports io.metastore.core.backup.store to
      io.metastore.raft;
  exports io.metastore.core.compact to
      io.metastore.raft;
  exports io.metastore.core.consensus to
      io.metastore.app,
      io.metastore.raft;
  exports io.metastore.core.count to
      io.metastore.raft;
  exports io.metastore.core.fair to
      io.metastore.app,
      io.metastore.raft;
  exports io.metastore.core.index to
      io.metastore.raft;
  exports io.metastore.core.keyindex to
      io.metastore.raft;
  exports io.metastore.core.digest to
      io.metastore.raft;
  exports io.metastore.core.lease to
      io.metastore.raft;
  exports io.metastore.core.lock to
      io.metastore.app;
  exports io.metastore.core.member to
      io.metastore.app,
      io.metastore.raft;
  exports io.metastore.core.mvcc to
      io.metastore.raft;
  exports io.metastore.core.origin to
      io.metastore.raft;
  exports io.metastore.core.prefixquota to
      io.metastore.raft;
  exports io.metastore.core.quota to
      io.metastore.app,
      io.metastore.raft;
  exports io.metastore.core.reply to
      io.metastore.app,
      io.metastore.raft;
  exports io.metastore.core.txn to
      io.metastore.app,
      io.metastore.raft;
  exports io.metastore.core.value to
      io.metastore.raft;
  exports io.metastore.core.version to
      io.metastore.app,
      io.metastore.raft;
  exports io.metastore.core.watch to
      io.metastore.app,
      io.metastore.raft;
}
