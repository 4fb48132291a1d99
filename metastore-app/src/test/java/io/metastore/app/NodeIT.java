package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.version.Versions;
import io.metastore.support.MemoryFolder;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of a server process with etcdctl. */
final class NodeIT {
  /** Longer than the time after which a member misses its leader. */
  private static final Duration PAUSE = Duration.ofSeconds(3);

  /** Longer than the interval at which the log checks for pauses. */
  private static final Duration NOTICED_WITHIN = Duration.ofSeconds(2);

  private static final Duration LOOK_AGAIN = Duration.ofMillis(50);

  @TempDir(factory = MemoryFolder.class)
  private static Path shared;

  /** Servers by engine, for the tests that neither end them nor leave keys. */
  private static final Map<String, ServerProcess> RUNNING = new HashMap<>();

  @TempDir(factory = MemoryFolder.class)
  private Path folder;

  @BeforeEach
  void etcdctlIsInstalled() {
    Etcdctl.assumeInstalled();
  }

  @AfterAll
  static void stopAll() {
    RUNNING.values().forEach(ServerProcess::close);
    RUNNING.clear();
  }

  private static ServerProcess running(String engine) throws Exception {
    ServerProcess server = RUNNING.get(engine);
    if (server == null) {
      Path own = Files.createDirectory(shared.resolve(engine));
      server = ServerProcess.start(own, "--storage=" + engine);
      RUNNING.put(engine, server);
    }
    return server;
  }

  private static String etcdctl(ServerProcess server, String... arguments)
      throws IOException, InterruptedException {
    return Etcdctl.of(server).run(arguments);
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "rocksdb"})
  void etcdctlPutsReadsSortsAndDeletes(String engine) throws Exception {
    ServerProcess server = running(engine);
    assertEquals("OK", etcdctl(server, "put", "b", "1"));
    assertEquals("OK", etcdctl(server, "put", "a", "2"));
    assertEquals("a\n2", etcdctl(server, "get", "a"));
    assertEquals(
        "a\n2\nb\n1",
        etcdctl(server, "get", "--prefix", "", "--sort-by=MODIFY", "--order=DESCEND"));
    assertTrue(etcdctl(server, "endpoint", "status").contains(", " + Versions.ETCD_SERVER + ","));
    assertTrue(etcdctl(server, "endpoint", "health").contains("is healthy"));
    assertEquals("2", etcdctl(server, "del", "--from-key", ""));
    assertEquals("", etcdctl(server, "get", "--prefix", ""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "rocksdb"})
  void etcdctlWatchesHistoryAndWhatHappens(String engine) throws Exception {
    Etcdctl etcdctl = Etcdctl.of(running(engine));
    String first = etcdctl.run("put", "a1", "x", "--write-out=fields");
    String revision = first.replaceFirst("(?s).*\"Revision\" : (\\d+).*", "--rev=$1");
    etcdctl.run("put", "a2", "y");
    try (Etcdctl.Session watch = etcdctl.start("watch", "a", "--prefix", revision, "--prev-kv")) {
      // For each event: its type, the previous key and value if there are any, and the current
      // ones.
      assertEquals("PUT a1 x PUT a2 y", watch.next(6));
      etcdctl.run("put", "b", "not watched");
      etcdctl.run("put", "a1", "z");
      etcdctl.run("del", "--prefix", "a");
      assertEquals("PUT a1 x a1 z DELETE a1 z a1  DELETE a2 y a2 ", watch.next(15));
    }
    assertEquals("1", etcdctl.run("del", "b"));
  }

  /** Returns the id in {@code lease 0123456789abcdef granted …}. */
  private static String hexId(String granted) {
    return granted.substring("lease ".length(), "lease ".length() + 16);
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "rocksdb"})
  void etcdctlGrantsRenewsListsAndRevokesLeases(String engine) throws Exception {
    ServerProcess server = running(engine);
    String granted = etcdctl(server, "lease", "grant", "900");
    assertTrue(granted.matches("lease [0-9a-f]{16} granted with TTL\\(900s\\)"), granted);
    String id = hexId(granted);
    assertEquals("OK", etcdctl(server, "put", "--lease=" + id, "a", "1"));
    assertEquals(
        "lease " + id + " keepalived with TTL(900)",
        etcdctl(server, "lease", "keep-alive", "--once", id));
    String left = etcdctl(server, "lease", "timetolive", "--keys", id);
    assertTrue(
        left.matches(
            "lease "
                + id
                + " granted with TTL\\(900s\\), remaining\\([89]\\d\\ds\\),"
                + " attached keys\\(\\[a\\]\\)"),
        left);
    String second = hexId(etcdctl(server, "lease", "grant", "1000"));
    assertEquals("found 2 leases\n" + id + "\n" + second, etcdctl(server, "lease", "list"));
    assertEquals("OK", etcdctl(server, "put", "--lease=" + second, "b", "1"));
    assertEquals("lease " + second + " revoked", etcdctl(server, "lease", "revoke", second));
    assertEquals("", etcdctl(server, "get", "b"));
    assertTrue(etcdctl(server, "lease", "revoke", second).contains("requested lease not found"));
    assertEquals("lease " + id + " revoked", etcdctl(server, "lease", "revoke", id));
    assertLeaseEnds(server);
  }

  private static void assertLeaseEnds(ServerProcess server) throws Exception {
    String id = shortLease(server, "a");
    try (TestClient client = TestClient.of(server)) {
      Await.until("the lease has expired", () -> client.value("a").isEmpty());
    }
    assertEquals("lease " + id + " already expired", etcdctl(server, "lease", "timetolive", id));
    assertTrue(
        etcdctl(server, "lease", "keep-alive", "--once", id).contains("requested lease not found"));
  }

  /** Puts a key with a short lease, again if the lease has ended before the put. */
  private static String shortLease(ServerProcess server, String key) throws Exception {
    while (true) {
      String id = hexId(etcdctl(server, "lease", "grant", "2"));
      String put = etcdctl(server, "put", "--lease=" + id, key, "1");
      if (put.equals("OK")) {
        return id;
      }
      assertTrue(put.contains("requested lease not found"), put);
    }
  }

  /**
   * As in etcd, a single member keeps its leadership during a pause, because no other member can
   * have changed anything.
   */
  @Test
  void onlyMemberStillLeadsAfterAPause() throws Exception {
    ServerProcess server = running("rocksdb");
    try (TestClient client = TestClient.of(server)) {
      client.put("a", "b");
      String term = term(server);
      server.signal("STOP");
      Thread.sleep(PAUSE.toMillis());
      server.signal("CONT");
      long until = System.nanoTime() + NOTICED_WITHIN.toNanos();
      while (System.nanoTime() - until < 0) {
        assertEquals(Optional.of("b"), client.value("a"));
        Thread.sleep(LOOK_AGAIN.toMillis());
      }
      assertEquals(term, term(server));
      assertEquals("1", etcdctl(server, "del", "a"));
    }
  }

  private static String term(ServerProcess server) throws IOException, InterruptedException {
    String status = etcdctl(server, "endpoint", "status", "--write-out=fields");
    return status.lines().filter(line -> line.startsWith("\"RaftTerm\"")).findFirst().orElseThrow();
  }

  @Test
  void twoSignalsEndItCleanly() throws Exception {
    try (ServerProcess server = ServerProcess.start(folder)) {
      assertEquals("OK", etcdctl(server, "put", "a", "b"));
      server.terminate();
      server.terminate();
      assertEquals(0, server.exitCode());
      assertTrue(server.log().stream().noneMatch(line -> line.contains("WARN")), server.errors());
    }
    try (ServerProcess server = ServerProcess.start(folder)) {
      assertEquals("a\nb", etcdctl(server, "get", "a"));
    }
  }

  /** The storage engine has only a part of the log when the process is killed. */
  @Test
  void onlyMemberServesNoOlderStateAfterAKill() throws Exception {
    for (int i = 0; i <= 2; i++) {
      try (ServerProcess server = ServerProcess.start(folder)) {
        if (i > 0) {
          assertEquals("a\n" + i, etcdctl(server, "get", "--consistency=s", "a"));
          assertTrue(server.errors().contains("log replayed"), server.errors());
        }
        assertEquals("OK", etcdctl(server, "put", "a", "" + (i + 1)));
        server.kill();
      }
    }
  }
}
