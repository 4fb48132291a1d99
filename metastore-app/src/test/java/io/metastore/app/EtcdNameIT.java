package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.version.Versions;
import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.testkit.network.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of the distribution's {@code bin/etcd}, called by a link. */
final class EtcdNameIT {
  private static final Pattern LINE =
      Pattern.compile(
          "\\{\"level\":\"(\\w+)\",\"ts\":\"([^\"]+)\",.*\"caller\":\".+\",\"msg\":\".+}");

  @TempDir private Path folder;

  @BeforeEach
  void link() throws Exception {
    Path links = Files.createDirectory(folder.resolve("my links"));
    Files.createSymbolicLink(links.resolve("etcd"), Command.home().resolve("bin/etcd"));
  }

  /** JUnit would warn about a link to a file outside its folder. */
  @AfterEach
  void unlink() throws Exception {
    Files.delete(Path.of(etcd()));
  }

  private String etcd() {
    return folder.resolve("my links/etcd").toString();
  }

  /** Returns the levels of the lines of a log, all of which must be JSON as zap writes it. */
  static List<String> levels(String log) {
    return log.lines()
        .map(
            line -> {
              Matcher fields = LINE.matcher(line);
              assertTrue(fields.matches(), line);
              assertTrue(Instant.parse(fields.group(2)).isAfter(Instant.EPOCH), line);
              return fields.group(1);
            })
        .toList();
  }

  private void assertRefused(String reason, String... command) throws Exception {
    Command run = Command.run(folder, Map.of(), command);
    assertEquals(2, run.exitCode(), run::toString);
    assertEquals("fatal", levels(run.errors()).getLast());
    assertTrue(run.errors().contains(reason), run::toString);
  }

  @Test
  void versionBeginsAsThatOfEtcd() throws Exception {
    List<String> lines =
        Command.run(folder, Map.of(), etcd(), "-version").output().lines().toList();

    assertEquals("etcd Version: " + Versions.ETCD_SERVER, lines.getFirst());
    assertTrue(lines.get(1).matches("MetaStore Version: \\d.*"), lines::toString);
  }

  @Test
  void wrongFlagsAreReportedAsJson() throws Exception {
    assertRefused("unknown flag --nmae", etcd(), "--nmae=a");
    assertRefused("--log-level=\\\"very loud\\\"", etcd(), "-log-level", "very loud");
  }

  @Test
  void whatMayAppearLaterHasAnExitCodeThatSupervisorsRetry() throws Exception {
    Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
    Map<String, String> names =
        Map.of("METASTORE_JAVA_OPTS", ServerProcess.JAVA_OPTIONS + " -Djdk.net.hosts.file=hosts");
    for (String host : List.of("later.invalid", "203.0.113.77")) {
      Command run =
          Command.run(folder, names, etcd(), "--listen-client-urls=http://" + host + ":2379");
      assertEquals(7, run.exitCode(), run::toString);
    }
  }

  @Test
  void dataOfEtcdInTheDefaultDirectoryIsRefusedAndUnchanged() throws Exception {
    Installed.require(Etcd.EXECUTABLE, "etcd-server");
    try (Etcd real = Etcd.start(folder)) {
      List<String> put = new ArrayList<>(List.of("etcdctl", "--endpoints=" + real.endpoint()));
      put.addAll(Etcd.PATIENT_ETCDCTL);
      put.addAll(List.of("put", "key", "value"));
      assertEquals(0, Command.run(folder, Map.of(), put.toArray(String[]::new)).exitCode());
    }
    Path data = Files.move(folder.resolve("etcd"), folder.resolve("default.etcd"));
    Map<String, String> before = Tree.contents(data);

    assertRefused(
        "metastore snapshot restore " + data,
        etcd(),
        "--listen-client-urls=http://127.0.0.1:" + FreePorts.next(),
        "--listen-peer-urls=http://127.0.0.1:" + FreePorts.next());

    assertEquals(before, Tree.contents(data));
  }

  @Test
  void scriptsFindTheProcessAndTheirLines() throws Exception {
    Etcdctl.assumeInstalled();
    String connected = "established TCP streaming connection with remote peer";
    String removed = "the member has been permanently removed from the cluster";
    try (ServerProcess a = launch("a");
        ServerProcess b = launch("b")) {
      for (ServerProcess server : List.of(a, b)) {
        server.awaitLine("\"status\":\"SERVING\"");
        assertTrue(server.errors().contains(connected), server.errors());
      }
      assertEquals("etcd\n", Files.readString(Path.of("/proc/" + a.pid(), "comm")));
      assertTrue(Files.readString(Path.of("/proc/" + a.pid(), "cmdline")).startsWith("etcd\0"));

      String id = Etcdctl.of(b).run("endpoint", "status").split(", ", -1)[1];
      // An election may lose the request.
      for (int i = 0; i < 10 && Etcdctl.of(a).run("member", "list").contains(id); i++) {
        Etcdctl.of(a).run("member", "remove", id);
      }
      b.awaitLine(removed);
      assertEquals(1, b.exitCode());
      try (ServerProcess again = launch("b")) {
        again.awaitLine(removed);
        assertFalse(again.errors().contains(connected), again.errors());
      }
    }
  }

  private ServerProcess launch(String name) throws Exception {
    return ServerProcess.launch(
        List.of(etcd()),
        Map.of(),
        folder.resolve(name),
        FreePorts.next(),
        "--name=" + name,
        "--strict-reconfig-check=false",
        "--initial-cluster=a=%s,b=%s".formatted(peerUrl("a"), peerUrl("b")));
  }

  private String peerUrl(String name) throws Exception {
    return "http://127.0.0.1:"
        + ServerProcess.peerPort(Files.createDirectories(folder.resolve(name)));
  }

  @Test
  void aFullLogIsRotated() throws Exception {
    Path log = Files.write(folder.resolve("etcd.log"), new byte[1 << 20]);
    try (ServerProcess server =
        ServerProcess.launch(
            List.of(etcd()),
            Map.of(),
            folder,
            FreePorts.next(),
            "--log-outputs=etcd.log,stderr",
            "--enable-log-rotation",
            "--log-rotation-config-json={\"maxsize\": 1}")) {
      server.awaitLine("SERVING");
      assertTrue(Files.readString(log).startsWith("{\"level\""));
      assertFalse(server.errors().contains("remote peer"), server.errors());
    }
  }
}
