/**
 * Contract tests for storage engines, ours and third parties'. Also tools to test an implementation
 * of the API against etcd's rules: a model with random programs, checks of the guarantees of
 * watches, a checker of linearizability, and faults of the network between members.
 *
 * <p>The author of a plug-in extends {@link io.metastore.testkit.storage.StorageEngineContract} in
 * a test class and runs it with JUnit.
 */
// The qualified export names modules that are built after this one.
@SuppressWarnings("module")
module io.metastore.testkit {
  requires transitive io.metastore.api;
  requires transitive org.junit.jupiter.api;
  requires org.junit.jupiter.params;
  requires jdk.management;
  requires static org.jspecify;

  exports io.metastore.testkit;
  exports io.metastore.testkit.history;
  exports io.metastore.testkit.model;
  exports io.metastore.testkit.network;
  exports io.metastore.testkit.storage;
  exports io.metastore.testkit.watch;
  exports io.metastore.testkit.bucket to
      io.metastore.app;
  exports io.metastore.testkit.rotation to
      io.metastore.app,
      io.metastore.raft;

  // JUnit creates the nested test classes by reflection; they are not public.
  opens io.metastore.testkit.storage to
      org.junit.platform.commons;

  uses io.metastore.api.storage.StorageEngineProvider;
}
