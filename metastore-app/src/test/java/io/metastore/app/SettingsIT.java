package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests of the sources of settings, and of starts with an invalid setting. CommandLineInterfaceTest
 * checks the error texts.
 */
final class SettingsIT {
  @TempDir private Path folder;

  /** Starts a server that must refuse to start. Returns its error text. */
  private String refusal(Map<String, String> environment, String... flags) throws Exception {
    String[] command = new String[flags.length + 1];
    command[0] = "serve";
    System.arraycopy(flags, 0, command, 1, flags.length);
    Command serve = Command.run(folder, environment, Command.metastore(command));
    assertEquals(2, serve.exitCode(), serve::toString);
    assertEquals("", serve.output());
    assertTrue(Files.notExists(folder.resolve("default.metastore")), "data were made");
    return serve.errors();
  }

  @Test
  void wrongFlagIsOneLine() throws Exception {
    assertEquals(
        "metastore: --log-level=loud: must be one of debug, info, warn, error\n",
        refusal(Map.of(), "--log-level=loud"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"METASTORE_LOG_LEVEL", "ETCD_LOG_LEVEL"})
  void wrongVariableIsOneLine(String name) throws Exception {
    assertEquals(
        "metastore: " + name + "=loud: must be one of debug, info, warn, error\n",
        refusal(Map.of(name, "loud")));
  }

  @Test
  void wrongLineOfAFileIsOneLine() throws Exception {
    Path file = Files.writeString(folder.resolve("metastore.yaml"), "log-level: loud\n");
    assertEquals(
        "metastore: " + file + ": log-level: loud: must be one of debug, info, warn, error\n",
        refusal(Map.of(), "--config-file=" + file));
  }

  @Test
  void flagCountsMoreThanEnvironmentThanFile() throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("metastore.yaml"),
            """
            name: file
            storage: rocksdb
            max-request-bytes: 1024
            log-level: warn
            """);
    Map<String, String> environment =
        Map.of(
            "ETCD_NAME", "etcd",
            "METASTORE_NAME", "environment",
            "ETCD_MAX_REQUEST_BYTES", "10000",
            "ETCD_STORAGE", "rocksdb",
            "METASTORE_STORAGE", "memory");
    try (ServerProcess server =
            ServerProcess.start(folder, environment, "--config-file=" + file, "--name=flag");
        TestClient client = TestClient.of(server)) {
      assertTrue(server.output().contains("is serving as flag,"), server.output());
      assertTrue(server.output().contains("(memory engine)"), server.output());
      List<String> log = server.log();
      assertEquals(1, log.size(), () -> "the file's log level counts: " + log);
      assertTrue(log.getFirst().contains("ETCD_MAX_REQUEST_BYTES=10000 overrides"), log::toString);
      client.put("a", "x".repeat(5000));
      Status status =
          assertThrows(StatusRuntimeException.class, () -> client.put("a", "x".repeat(20_000)))
              .getStatus();
      assertEquals("etcdserver: request is too large", status.getDescription());
    }
  }

  @Test
  void logsGoWhereTheSettingsSay() throws Exception {
    Path log = folder.resolve("server.log");
    Path fast = folder.resolve("fast");
    String peerPort = ServerProcess.peerPort(folder);
    try (ServerProcess server =
            ServerProcess.start(
                folder,
                "--log-outputs=" + log,
                "--wal-dir=" + fast,
                "--unsafe-no-fsync",
                "--listen-peer-urls=http://0.0.0.0:" + peerPort,
                "--initial-advertise-peer-urls=http://127.0.0.1:" + peerPort);
        TestClient client = TestClient.of(server)) {
      client.put("a", "b");
      assertEquals(List.of(), server.log());
      String lines = Files.readString(log);
      assertTrue(lines.contains("acknowledged writes are lost"), lines);
      assertTrue(lines.contains("other members need no certificate"), lines);
      assertTrue(Files.isSymbolicLink(folder.resolve("data/log")));
    }
    assertEquals(
        "metastore: --log-outputs=/no/such/folder/log: cannot be written: /no/such/folder/log (No"
            + " such file or directory)\n",
        refusal(Map.of(), "--log-outputs=/no/such/folder/log"));
  }
}
