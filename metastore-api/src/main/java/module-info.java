/**
 * The public API of MetaStore: the typed store interface, its errors, and the SPI for storage
 * engines. It depends on the JDK only; the null annotations are needed by compilers, not at run
 * time.
 */
// The qualified exports name modules that are built after this one.
@SuppressWarnings("module")
module io.metastore.api {
  requires static java.management;
  requires static org.jspecify;

  exports io.metastore.api;
  exports io.metastore.api.backup;
  exports io.metastore.api.blob to
      io.metastore.embedded,
      io.metastore.raft,
      io.metastore.store.rocksdb;
  exports io.metastore.api.error;
  exports io.metastore.api.file to
      io.metastore.app,
      io.metastore.backup,
      io.metastore.client,
      io.metastore.core,
      io.metastore.embedded,
      io.metastore.junit,
      io.metastore.protocol,
      io.metastore.raft,
      io.metastore.store.memory,
      io.metastore.store.rocksdb,
      io.metastore.testkit,
      io.metastore.tools,
      org.apache.ratis;
  exports io.metastore.api.hooks to
      io.metastore.embedded,
      io.metastore.junit;
  exports io.metastore.api.host to
      io.metastore.app,
      io.metastore.client,
      io.metastore.client.plain,
      io.metastore.embedded,
      io.metastore.junit,
      io.metastore.protocol,
      io.metastore.raft,
      io.metastore.s3,
      io.metastore.spring,
      io.metastore.vertx;
  exports io.metastore.api.memory to
      io.metastore.app,
      io.metastore.backup,
      io.metastore.core,
      io.metastore.embedded,
      io.metastore.raft,
      io.metastore.tools;
  exports io.metastore.api.net to
      io.metastore.app,
      io.metastore.client,
      io.metastore.client.plain,
      io.metastore.embedded,
      io.metastore.raft,
      io.metastore.spring,
      io.metastore.tools;
  exports io.metastore.api.provider to
      io.metastore.client,
      io.metastore.client.plain,
      io.metastore.embedded,
      io.metastore.raft;
  exports io.metastore.api.recipe to
      io.metastore.app,
      io.metastore.client,
      io.metastore.client.plain,
      io.metastore.embedded,
      io.metastore.junit,
      io.metastore.protocol,
      io.metastore.spring;
  exports io.metastore.api.setting to
      io.metastore.app,
      io.metastore.embedded,
      io.metastore.spring,
      io.metastore.vertx;
  exports io.metastore.api.storage;
  exports io.metastore.api.destination to
      io.metastore.app,
      io.metastore.backup,
      io.metastore.core,
      io.metastore.embedded,
      io.metastore.raft,
      io.metastore.s3,
      io.metastore.tools;

  uses io.metastore.api.provider.EmbeddedProvider;
  uses io.metastore.api.provider.RemoteProvider;
}
