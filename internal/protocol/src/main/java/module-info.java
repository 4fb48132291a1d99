/**
 * Code that both ends of a connection share: etcd's messages and ours, the typed API over them, TLS
 * files, and the task scopes that these need.
 */
// The qualified exports name modules that are built after this one.
@SuppressWarnings("module")
module io.metastore.protocol {
  requires transitive com.google.protobuf;
  requires transitive io.metastore.api;
  requires java.naming;
  requires static com.fasterxml.jackson.core;
  requires static org.jspecify;
  requires org.slf4j;

  exports io.metastore.core.message to
      com.google.protobuf,
      io.metastore.app,
      io.metastore.backup,
      io.metastore.bench,
      io.metastore.client.plain,
      io.metastore.core,
      io.metastore.raft,
      io.metastore.tools,
      io.metastore.transport.grpc;
  exports io.metastore.core.task to
      io.metastore.app,
      io.metastore.bench,
      io.metastore.client.plain,
      io.metastore.core,
      io.metastore.raft,
      io.metastore.tools,
      io.metastore.transport.grpc;
  exports io.metastore.core.tls to
      io.metastore.app,
      io.metastore.bench,
      io.metastore.client.plain,
      io.metastore.raft,
      io.metastore.transport.grpc;
  exports io.metastore.protocol to
      io.metastore.app,
      io.metastore.backup,
      io.metastore.client.plain,
      io.metastore.core,
      io.metastore.raft,
      io.metastore.tools;
  exports io.metastore.protocol.file to
      io.metastore.app,
      io.metastore.backup,
      io.metastore.tools;
  exports io.metastore.protocol.history to
      io.metastore.app,
      io.metastore.tools;
  exports io.metastore.protocol.logging to
      io.metastore.app,
      io.metastore.backup,
      io.metastore.client.plain,
      io.metastore.core,
      io.metastore.raft;
  exports io.metastore.protocol.text to
      io.metastore.app,
      io.metastore.backup,
      io.metastore.bench,
      io.metastore.client.plain,
      io.metastore.tools;
  exports io.metastore.protocol.typed to
      io.metastore.app,
      io.metastore.client.plain,
      io.metastore.raft;
}
