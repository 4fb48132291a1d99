/**
 * Contract tests for storage engines, ours and third parties'.
 *
 * <p>The author of a plug-in extends {@link io.metastore.testkit.storage.StorageEngineContract} in
 * a test class and runs it with JUnit.
 */
// The qualified exports name a module that is built after this one.
@SuppressWarnings("module")
module io.metastore.testkit {
  requires transitive io.metastore.api;
  requires transitive org.junit.jupiter.api;
  requires org.junit.jupiter.params;
  requires jdk.management;
  requires static org.jspecify;

  exports io.metastore.testkit to
      io.metastore.junit;
  exports io.metastore.testkit.network to
      io.metastore.junit;
  exports io.metastore.testkit.storage;

  // JUnit creates the nested test classes by reflection; they are not public.
  opens io.metastore.testkit.storage to
      org.junit.platform.commons;

  uses io.metastore.api.storage.StorageEngineProvider;
}
