/** Consensus by Apache Ratis, and the composition of a whole node for embedding. */
// The qualified exports name modules that are built after this one.
@SuppressWarnings("module")
module io.metastore.raft {
  requires transitive io.metastore.core;
  requires io.metastore.backup;
  requires org.apache.ratis;
  requires org.slf4j;
  requires static com.google.errorprone.annotations;
  requires static org.jspecify;

  exports io.metastore.raft to
      io.metastore.app;
  exports io.metastore.raft.embedded to
      io.metastore.app;
  exports io.metastore.raft.options to
      io.metastore.app,
      io.metastore.transport.grpc;
  exports io.metastore.raft.backup to
      io.metastore.app;
  exports io.metastore.raft.directory to
      io.metastore.app;
  exports io.metastore.raft.transport to
      io.metastore.transport.grpc;

  // Ratis creates PeerRpc by its name.
  opens io.metastore.raft.ratis.rpc to
      org.apache.ratis;

  uses io.metastore.api.storage.StorageEngineProvider;
  uses io.metastore.raft.embedded.FrontEndProvider;
  uses io.metastore.raft.transport.PeerTransportProvider;

  provides io.metastore.api.provider.EmbeddedProvider with
      io.metastore.raft.embedded.NodeProvider;
  provides org.apache.ratis.metrics.MetricRegistries with
      io.metastore.raft.ratis.RatisMetrics;
}
