package io.metastore.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Bytes;
import io.metastore.api.ClusterOperation;
import io.metastore.api.ConnectOptions;
import io.metastore.app.cli.ClientCall.Ended;
import io.metastore.client.RemoteSnapshot;
import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.tools.ExitCodes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a user without the role root can do with the command line, and with etcdctl. */
@Tag("long")
final class RightsBelowRootTest {
  private static final Path ETCDCTL = Path.of("/usr/bin/etcdctl");

  @TempDir Path folder;

  private static boolean etcdctl(SecuredServer server, String user, String line) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(ETCDCTL.toString(), "--endpoints=" + server.url(), "--user=" + user + ":pw"));
    command.addAll(Etcd.PATIENT_ETCDCTL);
    command.addAll(List.of(line.split(" ", -1)));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    boolean done = process.waitFor() == 0;
    assertTrue(done || output.contains("permission denied"), output);
    return done;
  }

  @Test
  void anOperationPermitsItselfAndNothingElse() throws Exception {
    Installed.require(ETCDCTL, "etcd-client");
    try (SecuredServer server = new SecuredServer(folder)) {
      server.root("put /a 1");
      Map<ClusterOperation, String> commands =
          Map.of(
              ClusterOperation.SNAPSHOT, "snapshot save " + folder.resolve("saved.db"),
              ClusterOperation.COMPACT, "compact 2 --physical",
              ClusterOperation.DEFRAGMENT, "defrag",
              ClusterOperation.HASH, "endpoint hashkv");
      for (ClusterOperation operation : ClusterOperation.values()) {
        String user = operation.text();
        server.addTeam(user);
        server.root("role allow " + user + " " + user);
        for (Map.Entry<ClusterOperation, String> command : commands.entrySet()) {
          assertEquals(
              command.getKey() == operation,
              etcdctl(server, user, command.getValue()),
              user + " " + command);
        }
        assertEquals(
            operation == ClusterOperation.TOP,
            server.as(user).run("top --callers --count 1").exitCode() == 0);
        for (String line :
            List.of(
                "get /a", "get --escaped \\x00", "del /a", "user list", "role allow top hash")) {
          server.as(user).run(line).failed(ExitCodes.DENIED, "permission denied");
        }
      }
    }
  }

  @Test
  void disallowingBreaksARunningSnapshotOff() throws Exception {
    try (SecuredServer server = new SecuredServer(folder)) {
      // More than the windows of a connection hold.
      Random random = new Random(1);
      byte[] value = new byte[1 << 20];
      for (int i = 0; i < 32; i++) {
        random.nextBytes(value);
        server.as("root").input(Bytes.copyOf(value)).run("put /large/" + i).ok();
      }
      server.addTeam("backup");
      server.root("role allow backup snapshot");
      ConnectOptions backup = ConnectOptions.to(server.url()).asUser("backup", "pw");
      try (InputStream in = new RemoteSnapshot(backup, true).open((received, left) -> {})) {
        assertTrue(in.read() >= 0);
        server.root("role disallow backup snapshot");
        IOException end =
            assertThrows(IOException.class, () -> in.transferTo(OutputStream.nullOutputStream()));
        assertTrue(String.valueOf(end.getMessage()).contains("permission denied"), end::toString);
      }
    }
  }

  @Test
  void snapshotsOfBothFormatsKeepOperations() throws Exception {
    try (SecuredServer server = new SecuredServer(folder.resolve("first"))) {
      server.addTeam("backup");
      server.root("role grant backup read /a");
      server.root("role allow backup defragment");
      server.as("root").run("role allow backup snapshot").failed(0, "hashes of all passwords");
      for (String format : List.of("metastore", "etcd")) {
        server
            .as("backup")
            .run("snapshot save --format", format, folder.resolve(format + ".db").toString())
            .ok();
      }
    }
    String rights = "read\tkey\t/a\t\nsnapshot\toperation\t\t\ndefragment\toperation\t\t\n";
    assertEquals(rights, restoredRole("etcd"));
    assertEquals(rights, restoredRole("metastore"));
  }

  private String restoredRole(String format) throws Exception {
    Path home = folder.resolve(format);
    new ClientCall("", home)
        .run(
            "snapshot restore --storage memory --data-dir",
            home.resolve("ours").toString(),
            folder.resolve(format + ".db").toString())
        .ok();
    try (SecuredServer restored = new SecuredServer(home)) {
      return restored.root("role get backup");
    }
  }

  @Test
  void aTeamListsItsOwnKeysAndLeases() throws Exception {
    try (SecuredServer server = new SecuredServer(folder)) {
      String shared = server.root("lease grant 1h").strip();
      server.root("put /db/own 1 --ttl 1h");
      for (String key : List.of("/db/leader", "/shop/leader", "/shop/a/b", "/web/open")) {
        server.root("put " + key + " 1 --lease " + shared);
      }
      server.root("put /web/secret 1");
      server.addTeam("shop");
      server.root("role grant shop read /shop/ --prefix");
      server.root("role grant shop read /web/open");

      Ended top = server.as("shop").run("ls /");
      assertEquals("/shop/\n/web/\n", top.ok());
      assertEquals("Keys that this user may not read are left out.\n", top.err());
      assertEquals("", server.as("shop").run("ls /shop").err());
      assertEquals("/shop/a/b\n/shop/leader\n/web/open\n", server.as("shop").run("ls -r").ok());
      assertEquals(
          """
          / (3 keys)
          ├── shop/ (2 keys)
          │   ├── a/ (1 key)
          │   │   └── b
          │   └── leader
          └── web/ (1 key)
              └── open
          """,
          server.as("shop").run("tree").ok());
      String leases = server.as("shop").run("lease list").ok();
      assertTrue(leases.matches(shared + "\t3600\t\\d+\t3\n"), leases);
    }
  }

  @Test
  void historyInAPipeSaysHowToSeeTheUser() throws Exception {
    try (SecuredServer server = new SecuredServer(folder)) {
      server.root("put /a 1");
      server.as("root").run("history /a").failed(0, "--long");
      Ended detailed = server.as("root").run("history /a --long");
      assertTrue(detailed.ok().contains("\troot\t"), detailed.out());
      assertEquals("", detailed.err());
    }
  }

  @Test
  void topHasATotalOnlyForUsersWhoHaveProvedTheirNames() throws Exception {
    try (SecuredServer server = new SecuredServer(folder)) {
      server
          .as("root")
          .with("ETCDCTL_USER", "claimed:wrong")
          .run("events")
          .failed(ExitCodes.DENIED, "user passwd");
      server.root("put /a 1");
      String screen = server.root("top --callers --count 1");
      assertTrue(screen.matches("(?s).*\nUSER +REQUESTS/S[^\n]*\nroot +\\d.*"), screen);
      assertFalse(screen.contains("claimed"), screen);
    }
  }
}
