package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.testkit.network.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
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
    new PluginJar(folder)
        .driver(
            folder.resolve("plugins/sql/driver.jar"), "System.out.println(\"driver registered\");");
    Command engines =
        Command.run(folder, Map.of(), Command.metastore("engines", "--plugins-dir=plugins"));
    assertTrue(engines.output().contains("tables"), engines::toString);
    assertTrue(engines.output().contains("driver registered"), engines::toString);
  }

  @Test
  void aPluginGetsItsOwnLibrariesAndTheServersLogging() throws Exception {
    Path plugin = Files.createDirectories(folder.resolve("plugins/sql"));
    try (Stream<Path> libraries = Files.list(Path.of("target/plugin-libraries"))) {
      for (Path library : libraries.toList()) {
        Files.copy(library, plugin.resolve(library.getFileName()));
      }
    }
    // The pool asks MySQL's driver for a connection to a port at which nothing listens.
    String constructor =
        """
        try (var pool = new com.zaxxer.hikari.HikariDataSource()) {
          pool.setJdbcUrl("jdbc:mysql://127.0.0.1:%d/none");
          pool.getConnection();
        } catch (java.sql.SQLException | RuntimeException e) {
          System.out.println("refused by " + e.getClass().getName());
        }
        Class<?> message = com.mysql.cj.x.protobuf.Mysqlx.Ok.getDefaultInstance().getClass();
        ClassLoader own = getClass().getClassLoader();
        System.out.println("own protobuf " + (message.getSuperclass().getClassLoader() == own));
        System.out.println("own logging " + (org.slf4j.Logger.class.getClassLoader() == own));
        System.out.println("of the server " + io.grpc.Status.OK.getCode());
        org.slf4j.LoggerFactory.getLogger("plugin").warn("a line of the plug-in");
        """
            .formatted(FreePorts.next());
    String requires =
        "requires java.sql; requires com.zaxxer.hikari; requires org.slf4j;"
            + " requires mysql.connector.j; requires io.grpc; uses com.mysql.cj.log.Log;";
    // Only for the compiler: the plug-in relies on the server's copy.
    Path grpc = Path.of(Status.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Files.copy(grpc, plugin.resolve("grpc.jar"));
    new PluginJar(folder).engine(plugin.resolve("sql.jar"), "sql", "tables", requires, constructor);
    Files.delete(plugin.resolve("grpc.jar"));

    Command engines =
        Command.run(folder, Map.of(), Command.metastore("engines", "--plugins-dir=plugins"));

    assertEquals(0, engines.exitCode(), engines::toString);
    for (String line :
        List.of(
            "tables .* ok",
            "refused by com.mysql.*",
            "own protobuf true",
            "own logging false",
            "of the server OK")) {
      assertTrue(engines.output().lines().anyMatch(one -> one.matches(line)), engines::toString);
    }
    assertTrue(engines.errors().contains("a line of the plug-in"), engines::toString);
  }

  @Test
  void anEngineFindsJarsWithoutADescriptorInItsLayer() throws Exception {
    String lookUp =
        """
        ServiceLoader.load(getClass().getModule().getLayer(), Runnable.class).findFirst().get();
        if (ServiceLoader.load(Runnable.class).stream().count() != 1) throw new IllegalStateException();
        """;
    PluginJar jars = new PluginJar(folder);
    for (String name : List.of("modular", "plain")) {
      Path plugin = folder.resolve("plugins").resolve(name);
      jars.engine(plugin.resolve(name + ".jar"), name, name, "uses java.lang.Runnable;", lookUp);
      jars.plainService(plugin.resolve("task.jar"), "task");
    }
    PluginJar.makePlain(
        folder.resolve("plugins/plain/plain.jar"), StorageEngineProvider.class, "plain.Provider");
    Command engines =
        Command.run(
            folder,
            Map.of(),
            Command.metastore("engines", "--plugins-dir=plugins", "modular", "plain"));
    assertEquals(0, engines.exitCode(), engines::toString);
  }

  @Test
  void theOptionForNativeCodeReachesAModule() throws Exception {
    String print =
        """
    try {
      Object enabled = Module.class.getMethod("isNativeAccessEnabled").invoke(getClass().getModule());
      System.out.println("native " + enabled);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
    """;
    new PluginJar(folder).engine(folder.resolve("plugins/a/a.jar"), "a", "disk", "", print);

    for (boolean given : List.of(true, false)) {
      Command engines =
          Command.run(
              folder,
              Map.of("METASTORE_JAVA_OPTS", given ? "--enable-native-access=ALL-UNNAMED" : ""),
              Command.metastore("engines", "--plugins-dir=plugins", "disk"));
      assertTrue(engines.output().contains("native " + given), engines::toString);
    }
  }

  @Test
  void aModuleMayOfferItsEngineByAMethod() throws Exception {
    // The brace ends the constructor.
    String method = "} public static StorageEngineProvider provider() { return new Provider();";
    new PluginJar(folder).engine(folder.resolve("plugins/a/a.jar"), "a", "disk", "", method);
    Command engines =
        Command.run(
            folder, Map.of(), Command.metastore("engines", "--plugins-dir=plugins", "disk"));
    assertEquals(0, engines.exitCode(), engines::toString);
  }

  @Test
  void aNamedEngineThatDoesNotLoadIsExplained() throws Exception {
    new PluginJar(folder).lacking(folder.resolve("plugins/a/a.jar"), "a", "disk", "some.library");
    Command engines =
        Command.run(
            folder, Map.of(), Command.metastore("engines", "--plugins-dir=plugins", "disk"));
    assertEquals(2, engines.exitCode(), engines::toString);
    assertTrue(engines.errors().contains("Module some.library not found"), engines::toString);
  }

  @Test
  void aDriverThatFailsDoesNotBreakAnEngineThatNeverUsesIt() throws Exception {
    PluginJar jars = new PluginJar(folder);
    jars.engine(folder.resolve("plugins/sql/sql.jar"), "sql", "tables", "", "");
    jars.driver(folder.resolve("plugins/sql/driver.jar"), "Integer.parseInt(\"unset\");");
    Command engines =
        Command.run(folder, Map.of(), Command.metastore("engines", "--plugins-dir=plugins"));
    assertTrue(engines.output().contains("tables"), engines::toString);
    assertTrue(engines.errors().contains("driver.Jdbc"), engines::toString);
  }
}
