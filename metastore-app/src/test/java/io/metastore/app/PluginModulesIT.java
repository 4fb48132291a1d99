package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plug-ins on the runtime of the distribution. */
final class PluginModulesIT {
  @TempDir private Path folder;

  @Test
  void aPluginUsesModulesThatTheServerDoesNotNeed() throws Exception {
    new PluginJar(folder)
        .engine(
            folder.resolve("plugins/sql/sql.jar"),
            "sql",
            "tables",
            "requires java.sql.rowset; requires java.net.http;",
            "new java.sql.Timestamp(0);");
    new PluginJar(folder).driver(folder.resolve("plugins/sql/driver.jar"));
    Command engines =
        Command.run(folder, Map.of(), Command.metastore("engines", "--plugins-dir=plugins"));
    assertTrue(engines.output().contains("tables"), engines::toString);
    assertTrue(engines.output().contains("driver registered"), engines::toString);
  }
}
