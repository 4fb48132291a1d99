package io.metastore.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import io.metastore.app.differential.OurNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of a cluster with users, which etcdctl creates. The clients are etcdctl and jetcd. */
@Tag("essential")
final class AuthIT {
  private static final long DEADLINE_SECONDS = 300;

  @TempDir private Path folder;

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  @Test
  void etcdctlSetsUsersUpAndClientsLogIn() throws Exception {
    Etcdctl.assumeInstalled();
    try (OurNode server = OurNode.startReady(folder, "rocksdb", Map.of())) {
      Etcdctl etcdctl = Etcdctl.of(server);
      assertEquals("User root created", etcdctl.run("user", "add", "root:secret"));
      assertEquals("User alice created", etcdctl.run("user", "add", "alice:pa"));
      assertEquals("Role app created", etcdctl.run("role", "add", "app"));
      assertEquals(
          "Role app updated",
          etcdctl.run("role", "grant-permission", "app", "readwrite", "--prefix", "app/"));
      assertEquals(
          "Role app is granted to user alice", etcdctl.run("user", "grant-role", "alice", "app"));
      assertEquals(
          "Role root is granted to user root", etcdctl.run("user", "grant-role", "root", "root"));
      assertEquals("Authentication Enabled", etcdctl.run("auth", "enable"));

      assertTrue(etcdctl.run("get", "app/a").contains("etcdserver: user name is empty"));
      assertTrue(
          etcdctl.run("--user=alice:wrong", "get", "app/a").contains("authentication failed"));
      assertEquals("OK", etcdctl.run("--user=alice:pa", "put", "app/a", "1"));
      assertEquals("app/a\n1", etcdctl.run("--user=alice:pa", "get", "--prefix", "app/"));
      assertTrue(etcdctl.run("--user=alice:pa", "put", "other", "1").contains("permission denied"));
      assertEquals(
          "User: alice\nRoles: app", etcdctl.run("--user=alice:pa", "user", "get", "alice"));
      String role = etcdctl.run("--user=root:secret", "role", "get", "app");
      assertTrue(role.contains("[app/, app0) (prefix app/)"), role);
      try (Etcdctl.Session lock =
          etcdctl.start("--user=alice:pa", "lock", "app/lock", "echo", "in")) {
        assertEquals("in", lock.next());
      }
      useFromJetcd(server);
      assertEquals("Authentication Disabled", etcdctl.run("--user=root:secret", "auth", "disable"));
      assertEquals("other\n2", etcdctl.run("get", "other"));
    }
  }

  /**
   * The first password of a JVM takes several times the processor time of later ones. Therefore a
   * member checks one before it serves.
   */
  @Test
  void memberHasCheckedAPasswordBeforeItServes() throws Exception {
    Etcdctl.assumeInstalled();
    int port;
    try (ServerProcess server = ServerProcess.start(folder, "--bcrypt-cost=4")) {
      Etcdctl etcdctl = Etcdctl.of(server);
      assertEquals("User root created", etcdctl.run("user", "add", "root:secret"));
      assertEquals(
          "Role root is granted to user root", etcdctl.run("user", "grant-role", "root", "root"));
      assertEquals("Authentication Enabled", etcdctl.run("auth", "enable"));
      port = server.clientPort();
      server.terminate();
      assertEquals(0, server.exitCode());
    }
    Path classes = folder.resolve("classes");
    String options = ServerProcess.JAVA_OPTIONS + " -Xlog:class+init=info:file=" + classes;
    try (ServerProcess server =
        ServerProcess.launch(folder, port, Map.of("METASTORE_JAVA_OPTS", options))) {
      server.awaitServing();
      assertTrue(Files.readString(classes).contains("/bcrypt/BCrypt"), "no password was checked");
    }
  }

  private static void useFromJetcd(OurNode server) throws Exception {
    String endpoint = "http://" + server.endpoint();
    try (Client alice =
            Client.builder()
                .endpoints(endpoint)
                .user(bytes("alice"))
                .password(bytes("pa"))
                .build();
        Client root =
            Client.builder()
                .endpoints(endpoint)
                .user(bytes("root"))
                .password(bytes("secret"))
                .build()) {
      KV kv = alice.getKVClient();
      GetResponse before = kv.get(bytes("app/b")).get(DEADLINE_SECONDS, TimeUnit.SECONDS);
      // jetcd does not wait until the watch exists. A watch from now on could miss the put below.
      WatchOption next =
          WatchOption.builder().withRevision(before.getHeader().getRevision() + 1).build();
      BlockingQueue<WatchResponse> seen = new LinkedBlockingQueue<>();
      try (Watch.Watcher watcher = alice.getWatchClient().watch(bytes("app/b"), next, seen::add)) {
        kv.put(bytes("app/b"), bytes("2")).get(DEADLINE_SECONDS, TimeUnit.SECONDS);
        WatchResponse response = seen.poll(DEADLINE_SECONDS, TimeUnit.SECONDS);
        assertTrue(response != null && response.getEvents().size() == 1, "no event " + watcher);
        ExecutionException denied =
            assertThrows(
                ExecutionException.class,
                () -> kv.put(bytes("other"), bytes("2")).get(DEADLINE_SECONDS, TimeUnit.SECONDS));
        assertTrue(String.valueOf(denied.getMessage()).contains("etcdserver: permission denied"));
      }
      // The change creates a new auth revision. The clients' tokens stay valid.
      root.getAuthClient()
          .userAdd(bytes("bob"), bytes("pb"))
          .get(DEADLINE_SECONDS, TimeUnit.SECONDS);
      root.getKVClient().put(bytes("other"), bytes("2")).get(DEADLINE_SECONDS, TimeUnit.SECONDS);
      alice.getKVClient().get(bytes("app/b")).get(DEADLINE_SECONDS, TimeUnit.SECONDS);
    }
  }
}
