package io.metastore.app.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.app.config.value.LogFormat;
import io.metastore.app.config.value.LogLevel;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of the settings of a server that stands in for etcd. */
final class DialectTest {
  @TempDir private Path folder;

  private static ServerConfig etcd(Map<String, List<String>> flags) throws ConfigException {
    return ServerConfig.of(flags, Map.of(), Dialect.ETCD);
  }

  @Test
  void defaultsAreThoseOfEtcd() throws Exception {
    ServerConfig config = etcd(Map.of());

    assertEquals(Path.of("default.etcd").toAbsolutePath(), config.member().namedDirectory());
    assertEquals(
        List.of(URI.create("http://localhost:2379")), config.member().advertiseClientUrls());
    assertEquals(
        Map.of("default", List.of(URI.create("http://localhost:2380"))),
        config.cluster().initialCluster());
    assertEquals(LogFormat.JSON, config.service().log().format());
    assertEquals(0, config.maintenance().quotaBytes(), "0 stands for 2 GiB");
  }

  @Test
  void emptyValueMeansTheDefaultOfEtcd() throws Exception {
    ServerConfig config = etcd(Map.of("log-format", List.of(""), "data-dir", List.of("")));

    assertEquals(LogFormat.JSON, config.service().log().format());
    assertEquals(Path.of("default.etcd").toAbsolutePath(), config.member().namedDirectory());
  }

  @Test
  void configurationFileReplacesFlagsAndVariablesOfEtcd() throws Exception {
    Path file = Files.writeString(folder.resolve("etcd.yaml"), "name: a\n");

    ServerConfig config =
        ServerConfig.of(
            Map.of("config-file", List.of(file.toString()), "name", List.of("b")),
            Map.of("ETCD_DATA_DIR", "c", "METASTORE_LOG_LEVEL", "debug"),
            Dialect.ETCD);

    assertEquals(Path.of("a.etcd").toAbsolutePath(), config.member().namedDirectory());
    assertEquals(LogLevel.DEBUG, config.service().log().level());
    assertEquals(
        List.of(
            "ETCD_DATA_DIR=c is ignored because a configuration file is given, as in etcd",
            "--name=b is ignored because a configuration file is given, as in etcd"),
        config.remarks().warnings());
  }
}
