/** Commands that talk to a running cluster or read its backups, and need no member. */
// The qualified exports name modules that are built after this one.
@SuppressWarnings("module")
module io.metastore.tools {
  requires io.metastore.backup;
  requires io.metastore.client.plain;
  requires info.picocli;
  requires io.github.javadiffutils;
  requires io.grpc;
  requires io.grpc.stub;
  requires com.fasterxml.jackson.core;
  requires org.snakeyaml.engine.v2;
  requires static org.jspecify;

  exports io.metastore.tools to
      io.metastore.app,
      io.metastore.bench;
  exports io.metastore.tools.command to
      io.metastore.app;
  exports io.metastore.tools.context to
      io.metastore.app,
      io.metastore.bench;
  exports io.metastore.tools.health to
      io.metastore.app;
  exports io.metastore.tools.lines to
      io.metastore.app;
  exports io.metastore.tools.migrate to
      io.metastore.app;
  exports io.metastore.tools.operation to
      io.metastore.app;
  exports io.metastore.tools.quota to
      io.metastore.app;
  exports io.metastore.tools.terminal to
      io.metastore.app,
      io.metastore.bench;

  opens io.metastore.tools to
      info.picocli;
  opens io.metastore.tools.command to
      info.picocli;
  opens io.metastore.tools.context to
      info.picocli;
  opens io.metastore.tools.operation to
      info.picocli;
}
