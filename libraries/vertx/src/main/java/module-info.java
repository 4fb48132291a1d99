/** Cluster manager for Vert.x 5. Vert.x finds it by itself. */
module io.metastore.vertx {
  requires transitive io.metastore.api;
  requires transitive io.vertx.core;
  // Vert.x needs it for JSON, but does not require it.
  requires com.fasterxml.jackson.core;
  requires static org.jspecify;

  exports io.metastore.vertx;

  provides io.vertx.core.spi.VertxServiceProvider with
      io.metastore.vertx.MetastoreClusterManager;
}
